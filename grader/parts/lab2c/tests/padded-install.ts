import { fillerKeys } from '#grader/parts/scenarios/regions/filler-keys';
import { equalLargeBytes } from '#grader/parts/scenarios/store/check-data';
import { largeEntry } from '#grader/parts/scenarios/store/extreme-data';
import { deleteOf } from '#grader/parts/scenarios/store/padded-writes';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { checkBytes, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, compareBytes, concatBytes, keyId } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import { printEnds } from '#kit/print-ends';
import { contains } from '#kit/store/key-range';
import {
  type SnapshotEntry,
  decodeSnapshotData,
  encodeSnapshotEntries,
  encodeSnapshotRegion,
  rangeOf,
} from '#kit/store/snapshot-data';
import type { StorePeer } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import type { Snapshot } from '#kit/wire/raft';

const PROPERTY = 'installing a snapshot';
const [OLD, NEW] = [bytesOf('old'), bytesOf('new')];

export interface Installation {
  readonly engine: RecordedEngine;
  readonly peer: StorePeer;
  readonly snapshot: Snapshot;
  readonly batch: WriteOperation[];
  /** Whether one of the other keys has a value of up to 16 MiB. That takes too long for a case with many snapshots. */
  readonly hasLargeValue?: boolean;
}

/** The number of keys that `installAmongKeys` adds to the old data, and to the snapshot. */
export function otherKeys(context: ScenarioContext): number {
  return padding(context, 'other keys of a region', MANY);
}

/**
 * Installs a snapshot while the old data and the snapshot have many more keys. It checks what the batch does to those
 * keys, and then removes them from the batch and the engine, so the case does not see them.
 */
export async function installAmongKeys(
  context: ScenarioContext,
  { engine, peer, snapshot, batch, hasLargeValue = false }: Installation,
  install = (padded: Snapshot): Promise<void> => peer.installSnapshot(padded, batch),
): Promise<void> {
  const { region, entries } = decodeSnapshotData(snapshot.data);
  const { old, added } = fillers(peer.region, region, entries, otherKeys(context));
  if (hasLargeValue && added.length > 0) {
    const { value } = largeEntry('', 1 + 1024 * padding(context, 'KiB of a value in a snapshot'));
    added.push({ ...added.pop()!, value });
  }
  const puts = old.map((entry): WriteOperation => ({ type: 'put', ...entry }));
  if (old.length > 0) await engine.write(puts, { sync: true });
  const [writes, readers] = [engine.writes.length, engine.openReaders];
  await install(added.length === 0 ? snapshot : { ...snapshot, data: encode(region, [...entries, ...added]) });

  const what = `A snapshot with ${entries.length + added.length} keys was installed`;
  checkEqual(engine.writes.length - writes, 0, PROPERTY, `${what}. Expected as the number of its own writes`);
  checkEqual(engine.openReaders - readers, 0, PROPERTY, `${what}. Expected as the number of its open readers`);
  takeFillers(batch, old, added, what);
  if (old.length > 0) await engine.write(puts.map(deleteOf), { sync: true });
}

/** A third of the keys is only on the store, a third only in the snapshot, and a third in both. */
function fillers(
  oldRegion: Region,
  region: Region,
  entries: readonly SnapshotEntry[],
  count: number,
): Record<'old' | 'added', SnapshotEntry[]> {
  const keys = fillerKeys(region, Math.ceil(1.5 * count));
  // The cases differ in their number of keys, so each family has its turn.
  const cf = DATA_COLUMN_FAMILIES[entries.length % DATA_COLUMN_FAMILIES.length]!;
  const old = keys.filter((key, i) => i % 3 !== 1 && contains(rangeOf(oldRegion), key));
  // A family without keys in the snapshot is a hard case of its own, so it stays empty.
  const newFamily = entries.some((entry) => entry.cf === cf) ? cf : entries[0]?.cf;
  const added = keys.filter((_, i) => i % 3 !== 0);
  return {
    old: old.map((key) => ({ cf, key, value: OLD })),
    added: newFamily === undefined ? [] : added.map((key, i) => ({ cf: newFamily, key, value: i % 4 < 2 ? NEW : OLD })),
  };
}

/** A snapshot is sorted by family, and then by key. */
function encode(region: Region, entries: readonly SnapshotEntry[]): Uint8Array {
  const families = DATA_COLUMN_FAMILIES.map((cf) =>
    entries.filter((entry) => entry.cf === cf).sort((left, right) => compareBytes(left.key, right.key)),
  );
  return concatBytes(encodeSnapshotRegion(region), ...families.map((family) => encodeSnapshotEntries(family)));
}

interface Filler extends Pick<SnapshotEntry, 'cf' | 'key'> {
  readonly expected: Uint8Array | undefined;
  found: Uint8Array | undefined;
}

function takeFillers(batch: WriteOperation[], old: SnapshotEntry[], added: SnapshotEntry[], what: string): void {
  const idOf = ({ cf, key }: Pick<SnapshotEntry, 'cf' | 'key'>): string => `${cf}/${keyId(key)}`;
  const all = new Map<string, Filler>();
  for (const { cf, key, value } of old) all.set(idOf({ cf, key }), { cf, key, expected: undefined, found: value });
  for (const { cf, key, value } of added) {
    const id = idOf({ cf, key });
    all.set(id, { cf, key, expected: value, found: all.get(id)?.found });
  }
  if (all.size === 0) return;
  for (const operation of batch.splice(0)) {
    const filler = all.get(idOf(operation));
    if (filler === undefined) batch.push(operation);
    else filler.found = operation.type === 'put' ? operation.value : undefined;
  }
  for (const { cf, key, expected, found } of all.values()) {
    if (found === expected || (found && expected && equalLargeBytes(found, expected))) continue;
    checkBytes(found, expected, PROPERTY, `${what}. The disk at ${cf}/${printEnds(key)}`, alwaysUnsafe);
  }
}
