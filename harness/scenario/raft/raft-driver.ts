import type { RaftNode } from '#cluster/raft-node';
import { describeReady } from '#harness/trace/describe-ready';
import { RaftDisk, type Unpersisted } from '#harness/scenario/raft/raft-disk';
import type { Property } from '#harness/verdict/property';
import { violation } from '#harness/verdict/verdict';
import type { RaftConfig } from '#kit/raft/config';
import type { Ready } from '#kit/raft/ready';
import type { RaftStatus } from '#kit/raft/state';
import { ConfChange, ConfChangeV2, type Entry, EntryType } from '#kit/wire/raft';

export type RaftNodeClass = typeof RaftNode;

/**
 * A node that produces more `Ready` objects than this for one event is considered to be in an endless loop. Those with
 * new committed entries do not count, because a node may hand out a long backlog in small pieces.
 */
const READIES_MAX = 100;

export function isConfChange({ entryType }: Entry): boolean {
  return entryType !== EntryType.EntryNormal;
}

/**
 * Drives one incarnation of the solution's node, step by step. The caller runs an action on `node`, and then handles
 * the output of the node, in one of two ways:
 *
 * - Parts 2aa and 2ab have no `ready` yet. `persistState` makes the hard state and the log durable, and
 *   `node.takeMessages` gives the messages.
 * - From part 2ac on, `settle` handles the readies one after the other.
 *
 * A restart is a new driver with the same disk.
 */
export class RaftDriver {
  readonly node: RaftNode;

  /**
   * @param property the property to report if the node produces readies without end
   * @param observed wraps the node that callers use, for example to record its calls
   */
  constructor(
    Node: RaftNodeClass,
    config: RaftConfig,
    readonly disk = new RaftDisk(),
    private readonly property: Property = 'ready',
    observed: (node: RaftNode) => RaftNode = (node) => node,
  ) {
    this.node = observed(new Node(config, disk.storage));
  }

  get status(): RaftStatus {
    return this.node.status();
  }

  /** The changes to the hard state and the log that are not on the disk yet; `undefined` if there are none. */
  unpersisted(): Unpersisted | undefined {
    const hardState = this.node.hardState();
    const persisted = this.disk.hardState();
    const isSame =
      hardState.term === persisted.term && hardState.vote === persisted.vote && hardState.commit === persisted.commit;
    const { entries, snapshotIndex } = this.node.inspect().log;
    const first = entries.findIndex(({ term }, i) => this.disk.termAt(snapshotIndex + 1 + i) !== term);
    if (isSame && first < 0) return undefined;
    return { hardState: isSame ? undefined : hardState, entries: first < 0 ? [] : entries.slice(first) };
  }

  /** Whether the node counts an entry as stable that the disk lacks. No ready will ever write that entry. */
  skipsWrite(): boolean {
    const missing = this.unpersisted()?.entries[0];
    return missing !== undefined && missing.index <= this.node.inspect().log.stable;
  }

  persistState(): void {
    const unpersisted = this.unpersisted();
    if (unpersisted !== undefined) this.disk.persist(unpersisted);
  }

  /** Does everything that a ready asks for, but sends no messages. */
  finish(ready: Ready): void {
    this.disk.install(ready.snapshot);
    this.disk.persist(ready);
    this.apply(ready.committedEntries);
    this.node.advance(ready);
  }

  /**
   * Applies entries to the state machine, and also passes membership changes to the node. The data of a membership
   * entry is the encoded change.
   *
   * A snapshot may have arrived since the node handed out these entries. Then the node already has the snapshot's newer
   * configuration. In that case, if the entries include a `ConfChangeV2` (part 5c), none of them is applied. This is
   * safe: either the snapshot replaces the entries, or the node crashes first and hands them out again.
   */
  apply(entries: readonly Entry[]): void {
    const hasNewerSnapshot = this.node.inspect().pendingSnapshot !== undefined;
    if (hasNewerSnapshot && entries.some(({ entryType }) => entryType === EntryType.EntryConfChangeV2)) return;
    this.disk.apply(entries);
    // A group with fixed members only carries such entries, and calls nothing of part 3a.
    if (!this.node.inspect().config.changesMembers) return;
    for (const { data, entryType } of entries.filter(isConfChange)) {
      if (entryType === EntryType.EntryConfChange) this.node.applyConfChange(ConfChange.decode(data));
      else this.node.applyConfChangeV2(ConfChangeV2.decode(data));
      const { members, confState, config } = this.node.inspect();
      this.disk.setConfState({ nodes: members, v2: config.jointConsensus ? confState : undefined });
    }
  }

  /**
   * Handles readies until the node has no more.
   * @param handle handles one ready, including `advance`; returns false to stop, because the node crashed or waits for
   *   its disk
   * @param event describes the event that caused the readies
   * @returns the readies, in order
   * @throws RunFailed if the readies do not end
   */
  settle(
    handle: (ready: Ready) => boolean | void = (ready) => this.finish(ready),
    event = 'one event',
  ): readonly Ready[] {
    const readies: Ready[] = [];
    let [counted, handedOut] = [0, 0];
    while (this.node.hasReady()) {
      if (counted === READIES_MAX) throw violation(this.property, this.describeEndless(readies.at(-1)!, event));
      const ready = this.node.ready();
      readies.push(ready);
      if (handle(ready) === false) break;
      const lastCommitted = ready.committedEntries.at(-1)?.index ?? 0;
      if (lastCommitted > handedOut) handedOut = lastCommitted;
      else counted++;
    }
    return readies;
  }

  private describeEndless(last: Ready, event: string): string {
    const { id, commit, applied } = this.status;
    const found = `Node ${id} still has something to do after ${READIES_MAX} readies for ${event}`;
    return (
      `${found}. Its commit index is ${commit}, its applied index ${applied}. ` +
      `Its last ready had ${describeReady(last)}.`
    );
  }
}
