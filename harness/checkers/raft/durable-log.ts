import type { HardState } from '#kit/wire/raft';

/** The hard state and the log of a node that survive a crash. */
export interface DurableLog {
  hardState(): HardState;
  /**
   * If a split created the node, and the node has written nothing since, a description of that split:
   * `the split in entry 9 of region 7`.
   */
  readonly split?: string | undefined;
  readonly lastIndex: number;
  /** The term of the entry at `index`, if it is in the log or is the last compacted entry; otherwise `undefined`. */
  termAt(index: number): number | undefined;
  /** Whether the entry is or was durable. A discarded entry was durable, because only applied entries are discarded. */
  has(index: number, term: number): boolean;
}

/** The durable state of each node, by its id. */
export type DurableLogs = (node: number) => DurableLog;
