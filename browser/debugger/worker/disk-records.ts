import { entriesIn } from '#browser/debugger/worker/disk-entries';
import type { DiskRecord } from '#cli/debug/messages';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import { COLUMN_FAMILIES } from '#kit/column-family';
import { toHex } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeKey, describeRecord } from '#kit/store/describe-record';

/**
 * Caches the descriptions of the records in each version of a disk, by column family and key. This pays off because
 * most events do not change a disk.
 */
const described = new WeakMap<MemTree, ReadonlyMap<string, string>>();

/** What is on a disk, and what a crash would change. */
export function diskRecords(disk: SimulatedDisk): readonly DiskRecord[] {
  const visible = recordsIn(disk.tree);
  const durable = recordsIn(disk.durableTree);
  const present = [...visible].map(([id, text]): DiskRecord => ({
    id,
    text,
    state: durable.get(id) === text ? 'durable' : 'unsynced',
  }));
  const deleted = [...durable]
    .filter(([id]) => !visible.has(id))
    .map(([id, text]): DiskRecord => ({ id, text, state: 'deleted' }));
  return [...present, ...deleted, ...inFlight(disk)];
}

function inFlight({ writing }: SimulatedDisk): readonly DiskRecord[] {
  return writing.flat().map((operation) => {
    const { cf, key } = operation;
    const text = operation.type === 'put' ? describeRecord(cf, key, operation.value) : `delete ${describeKey(cf, key)}`;
    return { id: idOf(cf, key), text, state: 'in flight' };
  });
}

function recordsIn(tree: MemTree): ReadonlyMap<string, string> {
  let records = described.get(tree);
  if (records === undefined) {
    const all = COLUMN_FAMILIES.flatMap((cf) =>
      entriesIn({ tree }, cf).map(({ key, value }) => [idOf(cf, key), describeRecord(cf, key, value)] as const),
    );
    described.set(tree, (records = new Map(all)));
  }
  return records;
}

function idOf(cf: string, key: Uint8Array): string {
  return `${cf}/${toHex(key)}`;
}
