/** Compaction and installation at the limits: large values, extreme keys, and numbers that are 2³² apart. */
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import type { Peer } from '#cluster/store/peer';
import { MODULUS } from '#grader/parts/scenarios/raft/extremes';
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { MIB, extremeKeys, largeEntry } from '#grader/parts/scenarios/store/extreme-data';
import { readData, readEngine } from '#grader/parts/scenarios/store/read-disk';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import type { Position } from '#grader/parts/lab2a/tests/log-settings';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';
import { makeEntry } from '#kit/raft/message';
import { contains } from '#kit/store/key-range';
import { putApplyState, putEntry, putRaftState, putRegion } from '#kit/store/records';
import { type SnapshotEntry, encodeSnapshotEntries, encodeSnapshotRegion, rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';

import { createPeer, engineWith, loadPeer } from './load-peer';
import { checkData, checkInstalled, checkRecords, readRecords } from './peer-records';
import { restoreRaft } from './snapshots-to-install';
import { REGION } from './store-disk';
import { installAmongKeys } from './padded-install';

const INSTALLING = 'installing a snapshot';

interface Content {
  readonly region?: Region;
  /** The number of entries, from index `MODULUS + 2` on. All have term 1 and are applied. */
  readonly length: number;
  /** The data of the first entry. */
  readonly command?: Uint8Array;
  readonly data?: readonly SnapshotEntry[];
  /** The term of one more entry, which is not committed. Default: there is none. */
  readonly tailTerm?: number;
}

interface Loaded {
  readonly engine: RecordedEngine;
  readonly peer: Peer;
}

async function load(code: NodeCode, content: Content): Promise<Loaded> {
  const { region = REGION, length, command, data = [], tailTerm } = content;
  const applied = MODULUS + 1 + length;
  const tail = tailTerm === undefined ? [] : [makeEntry(tailTerm, applied + 1)];
  const hardState = { term: tailTerm ?? MODULUS + 1, vote: 2, commit: applied };
  const engine = await engineWith([
    putRegion(region),
    putRaftState(1, { hardState, lastIndex: applied + tail.length, lastTerm: tailTerm ?? 1 }),
    putApplyState(1, { appliedIndex: applied, truncatedIndex: MODULUS + 1, truncatedTerm: 1 }),
    ...Array.from({ length }, (_, i) => putEntry(1, makeEntry(1, MODULUS + 2 + i, i === 0 ? command : undefined))),
    ...tail.map((entry) => putEntry(1, entry)),
    ...data.map((entry) => ({ type: 'put' as const, ...entry })),
  ]);
  return { engine, peer: await loadPeer(code, engine.view()) };
}

/** Applies a command to a log of `length` entries, of which the first `discarded` must be gone afterwards. */
async function compact(code: NodeCode, content: Content, compactIndex: number, discarded: number): Promise<void> {
  const { engine, peer } = await load(code, content);
  const { region, raftState } = peer;
  const applyState = { ...peer.applyState, truncatedIndex: MODULUS + 1 + discarded };
  const batch: WriteOperation[] = [];
  code.load('#labs/lab2c/compact-log').applyCompactLog(peer, { compactIndex, compactTerm: 1 }, batch);
  await engine.write([...batch, putApplyState(1, peer.applyState)], { sync: false });
  const { truncatedIndex, appliedIndex } = applyState;
  const entries = Array.from({ length: content.length - discarded }, (_, i) => makeEntry(1, truncatedIndex + 1 + i));
  if (content.tailTerm !== undefined) entries.push(makeEntry(content.tailTerm, appliedIndex + 1));
  const what =
    `A log has the applied entries ${MODULUS + 2} to ${appliedIndex}, and a command says to discard the entries ` +
    `up to ${compactIndex}. Expected`;
  const found = readRecords(await readEngine(engine), 1);
  checkRecords(found, { region, raftState, applyState, entries }, 'compaction', (name) => `${what} ${name} on disk`);
  checkEqual(peer.raft.inspect().log.snapshotIndex, truncatedIndex, 'compaction', `${what} the log in memory after`);
}

/** The command is out of date. In its low 32 bits, it names an entry that could be discarded. */
export async function ignoresDistantCommand(code: NodeCode): Promise<void> {
  await compact(code.fresh(), { length: 4 }, 3, 0);
}

/** All applied entries are discarded, and the entry after them has another term. */
export async function compactsBeforeLaterTerm(code: NodeCode): Promise<void> {
  await compact(code.fresh(), { length: 4, tailTerm: MODULUS + 2 }, MODULUS + 5, 4);
}

export async function compactsLargeEntry(code: NodeCode): Promise<void> {
  await compact(code.fresh(), { length: 6, command: largeEntry('', 4 * MIB).value }, MODULUS + 5, 4);
}

/** In their low 32 bits, its index and its term are those of an entry in the log. */
const SNAPSHOT: Position = { index: 2 * MODULUS + 2, term: MODULUS + 1 };

async function install(
  context: ScenarioContext,
  { engine, peer }: Loaded,
  region: Region,
  entries: readonly SnapshotEntry[],
  what: string,
): ReturnType<typeof readEngine> {
  const before = { region: peer.region, raftState: peer.raftState, applyState: peer.applyState };
  const data = concatBytes(encodeSnapshotRegion(region), encodeSnapshotEntries(entries));
  const batch: WriteOperation[] = [];
  await installAmongKeys(context, { engine, peer, snapshot: restoreRaft(peer, SNAPSHOT, region, data), batch });
  await engine.write(batch, { sync: true });
  const tree = await readEngine(engine);
  // The commit index may be the old one or the snapshot's.
  checkInstalled(tree, peer, { before, snapshot: SNAPSHOT, region }, what);
  return tree;
}

/** The bounds and the keys are extreme. The snapshot has every second key of the region, and then the others. */
export async function installsExtremeKeys(context: ScenarioContext, code: NodeCode): Promise<void> {
  const keys = extremeKeys();
  const inAll = (some: readonly Uint8Array[], value: string): SnapshotEntry[] =>
    DATA_COLUMN_FAMILIES.flatMap((cf) => some.map((key) => ({ cf, key, value: bytesOf(value) })));
  const ranges = [
    [EMPTY_BYTES, EMPTY_BYTES],
    [EMPTY_BYTES, keys[1]!],
    [keys[1]!, keys.at(-1)!],
    [keys.at(-1)!, EMPTY_BYTES],
  ] as const;
  for (const [startKey, endKey] of ranges)
    for (const parity of [0, 1]) {
      const region = { ...REGION, startKey, endKey };
      const inside = keys.filter((key) => contains(rangeOf(region), key));
      const entries = inAll(
        inside.filter((_, i) => i % 2 === parity),
        'new',
      );
      const end = endKey.length === 0 ? 'without an end' : `to ${printEnds(endKey)}`;
      const what = `A snapshot was installed in a region with the keys from ${printEnds(startKey)} ${end}`;
      const loaded = await load(code.fresh(), { region, length: 1, data: inAll(keys, 'old') });
      const outside = keys.filter((key) => !inside.includes(key));
      checkData(
        await install(context, loaded, region, entries, what),
        [...inAll(outside, 'old'), ...entries],
        what,
        region,
      );
    }
  const engine = await engineWith([]);
  const created = { engine, peer: createPeer(code.fresh(), engine.view(), REGION) };
  const [whole, entries] = [{ ...REGION, startKey: EMPTY_BYTES, endKey: EMPTY_BYTES }, inAll(keys, 'new')];
  const what = 'A snapshot of a region with all keys was installed on a peer with an empty range';
  checkData(await install(context, created, whole, entries, what), entries, what, whole);
}

/** The first snapshot of a new peer. The store also has a key of the next region. */
export async function installsOnNewPeer(context: ScenarioContext, code: NodeCode): Promise<void> {
  const neighbour = { cf: 'default', key: REGION.endKey, value: bytesOf('old') };
  const own = { cf: 'default', key: REGION.startKey, value: bytesOf('new') };
  const engine = await engineWith([{ type: 'put', ...neighbour }]);
  const peer = createPeer(code, engine.view(), REGION);
  const what = 'A snapshot was installed on a new peer, which had no records, and whose region had no peers';
  checkData(await install(context, { engine, peer }, REGION, [own], what), [own, neighbour], what, REGION);
}

/** As in figure 8 of the Raft paper, the entry that is replaced has a later term than the committed ones. */
export async function replacesLaterTerm(context: ScenarioContext, code: NodeCode): Promise<void> {
  const loaded = await load(code.fresh(), { length: 1, tailTerm: SNAPSHOT.term + 1 });
  await install(
    context,
    loaded,
    REGION,
    [],
    'A snapshot replaced a log whose last entry has a later term than the snapshot',
  );
}

/** Each value is the same as before or differs in a single byte. The region hardly differs either. */
export async function installsNearDuplicates(context: ScenarioContext, code: NodeCode): Promise<void> {
  const { version, confVer } = REGION.regionEpoch!;
  for (const [length, change] of [
    [MIB + 1, {}],
    [5_000, { endKey: bytesOf('l'), regionEpoch: { version: Number.MAX_SAFE_INTEGER, confVer } }],
    [100, { regionEpoch: { version, confVer: Number.MAX_SAFE_INTEGER } }],
  ] as const) {
    const values = nearValues(length).map((value) => ({ cf: 'lock', value }));
    const withKeys = (some: typeof values): SnapshotEntry[] =>
      some.map((entry, i) => ({ ...entry, key: bytesOf(`c${i}`) }));
    const [data, entries] = [withKeys(values.slice(0, -1)), withKeys(values.slice(1))];
    const what = `A snapshot was installed whose values of ${quantity(length, 'byte')} resemble the old ones`;
    const tree = await install(
      context,
      await load(code.fresh(), { length: 1, data }),
      { ...REGION, ...change },
      entries,
      what,
    );
    checkScan(readData(tree), entries, INSTALLING, `${what}. The data on disk`);
  }
}
