import type { WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { DurableApplyState, DurableRaftState } from '#kit/store/records';

/** The Raft state and the apply state of a region on a disk. */
export interface RegionStates {
  readonly raftState: DurableRaftState;
  readonly applyState: DurableApplyState;
}

/** The changes that a batch made to the log of one region on a disk. */
export interface DiskChange {
  /** For each log index that the batch wrote, the type of the last write. */
  readonly entries: ReadonlyMap<number, WriteOperation['type']>;
  readonly before: RegionStates;
  readonly after: RegionStates;
  /** The data after the batch. */
  readonly tree: MemTree;
  /** Names the disk in messages: `store 1`. */
  readonly who: string;
}
