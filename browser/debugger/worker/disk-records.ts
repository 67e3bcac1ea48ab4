import { entriesIn } from '#browser/debugger/worker/disk-entries';
import type { DiskRecord } from '#cli/debug/messages';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import type { Printers } from '#harness/trace/printers';
import { COLUMN_FAMILIES } from '#kit/column-family';
import { toHex } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';

/**
 * Caches the descriptions of the records in each version of a disk, by column family and key. This pays off because
 * most events do not change a disk.
 */
const described = new WeakMap<MemTree, ReadonlyMap<string, string>>();

/** What is on a disk, and what a crash would change. */
export function diskRecords(disk: SimulatedDisk, printers: Printers): readonly DiskRecord[] {
  const visible = recordsIn(disk.tree, printers);
  const durable = recordsIn(disk.durableTree, printers);
  const present = [...visible].map(([id, text]): DiskRecord => ({
    id,
    text,
    state: durable.get(id) === text ? 'durable' : 'unsynced',
  }));
  const deleted = [...durable]
    .filter(([id]) => !visible.has(id))
    .map(([id, text]): DiskRecord => ({ id, text, state: 'deleted' }));
  return [...present, ...deleted, ...inFlight(disk, printers)];
}

function inFlight({ writing }: SimulatedDisk, printers: Printers): readonly DiskRecord[] {
  return writing.flat().map((operation) => {
    const { cf, key } = operation;
    const text =
      operation.type === 'put' ? printers.record(cf, key, operation.value) : `delete ${printers.key(cf, key)}`;
    return { id: idOf(cf, key), text, state: 'in flight' };
  });
}

function recordsIn(tree: MemTree, printers: Printers): ReadonlyMap<string, string> {
  let records = described.get(tree);
  if (records === undefined) {
    const all = COLUMN_FAMILIES.flatMap((cf) =>
      entriesIn({ tree }, cf).map(({ key, value }) => [idOf(cf, key), printers.record(cf, key, value)] as const),
    );
    described.set(tree, (records = new Map(all)));
  }
  return records;
}

function idOf(cf: string, key: Uint8Array): string {
  return `${cf}/${toHex(key)}`;
}
