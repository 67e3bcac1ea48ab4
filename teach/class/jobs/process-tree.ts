import type { ProcessEntry } from '#server/system/process-table';

export interface TreeUse {
  readonly processes: number;
  readonly bytes: number;
}

/** What a process and the processes below it use. */
export function treeUse(root: number, table: readonly ProcessEntry[]): TreeUse {
  const tree = new Set([root]);
  for (const member of tree) for (const { id, parent } of table) if (parent === member) tree.add(id);
  return {
    processes: tree.size,
    bytes: table.reduce((sum, { id, residentBytes }) => sum + (tree.has(id) ? residentBytes : 0), 0),
  };
}
