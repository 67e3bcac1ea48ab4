import type { HardState } from '#kit/wire/raft';

export interface CreatingSplit {
  /** `the split in entry 9 of region 7` */
  readonly description: string;
  /** The term that the store had for the new node. The split's batch has overwritten it. */
  readonly termBefore: number;
}

/** The hard state and the log of a node that survive a crash. */
export interface DurableLog {
  hardState(): HardState;
  /** The split that created the node, if the node has written nothing since. */
  readonly split?: CreatingSplit | undefined;
  readonly lastIndex: number;
  /** The term of the entry at `index`, if it is in the log or is the last compacted entry; otherwise `undefined`. */
  termAt(index: number): number | undefined;
  /** Whether the entry is or was durable. A discarded entry was durable, because only applied entries are discarded. */
  has(index: number, term: number): boolean;
}

/** The durable state of each node, by its id. */
export type DurableLogs = (node: number) => DurableLog;
