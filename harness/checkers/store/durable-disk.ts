import type { MemTree } from '#kit/engines/mem-tree';
import { RAFT_COLUMN_FAMILY, applyStateKey, entryKey, raftStateKey } from '#kit/store/layout';
import type { HardState } from '#kit/wire/raft';
import type { DurableLog } from '#harness/checkers/raft/durable-log';
import type { RegionStates } from '#harness/checkers/store/disk-change';
import { applyStateOf, raftStateOf, termOfEntry } from '#harness/checkers/store/decoded';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';

/** The durable Raft state of a region on a store's disk, read through the given key layout. */
export class DurableDisk implements DurableLog {
  /** Caches the decoded states per tree, which is immutable. */
  private readonly known = new WeakMap<MemTree, RegionStates>();
  private readonly raftStateKey: Uint8Array;
  private readonly applyStateKey: Uint8Array;

  constructor(
    private readonly disk: SimulatedDisk,
    private readonly regionId: number,
  ) {
    this.raftStateKey = raftStateKey(regionId);
    this.applyStateKey = applyStateKey(regionId);
  }

  hardState(): HardState {
    return this.read().raftState.hardState;
  }

  get lastIndex(): number {
    return this.read().raftState.lastIndex;
  }

  termAt(index: number): number | undefined {
    const { applyState } = this.read();
    if (index === applyState.truncatedIndex) return applyState.truncatedTerm;
    const bytes = this.disk.durableTree.shared(RAFT_COLUMN_FAMILY, entryKey(this.regionId, index));
    return bytes && termOfEntry(bytes);
  }

  has(index: number, term: number): boolean {
    return index < this.read().applyState.truncatedIndex || this.termAt(index) === term;
  }

  /**
   * The Raft state and the apply state of the region in one version of the disk's data. The result is cached, because
   * most versions are read at least twice: after a batch is written, and when it becomes durable. A state that is
   * unchanged between two versions is returned as the same object.
   */
  statesOf(tree: MemTree): RegionStates {
    let states = this.known.get(tree);
    if (states === undefined) this.known.set(tree, (states = this.readStates(tree)));
    return states;
  }

  private readStates(tree: MemTree): RegionStates {
    return {
      raftState: raftStateOf(tree.shared(RAFT_COLUMN_FAMILY, this.raftStateKey)),
      applyState: applyStateOf(tree.shared(RAFT_COLUMN_FAMILY, this.applyStateKey)),
    };
  }

  private read(): RegionStates {
    return this.statesOf(this.disk.durableTree);
  }
}
