import type { ObservedPeer, StoreObserver } from '#cluster/store/store-observer';
import type { EngineSnapshot } from '#kit/engine';
import type { RaftStatus } from '#kit/raft/state';
import type { Proposal } from '#kit/store/store-peer';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { StateNotes } from '#harness/scenario/state-notes';
import { describePeer, storeOf } from '#harness/scenario/store/describe-peer';
import { actorName } from '#harness/simulation/address';
import type { Simulation } from '#harness/simulation/simulation';

import type { WatchedRegions } from './watched-regions';

/** Observes one incarnation of a store: it checks the regions and records the status of the peers in the trace. */
export class IncarnationObserver implements StoreObserver {
  /** The last status in the trace, keyed by region id. */
  private readonly recorded = new Map<number, RaftStatus>();
  private readonly simulation: Simulation;
  private readonly notes: StateNotes;
  /** Maps each reader that was handed out with the answer to a read to the log index of that read. */
  private readonly readers = new WeakMap<EngineSnapshot, number>();

  /** @param namesRegions whether the trace events of a peer include the id of its region */
  constructor(
    private readonly context: Pick<ScenarioContext, 'simulation' | 'tactics'>,
    private readonly storeId: number,
    private readonly regions: WatchedRegions,
    private readonly namesRegions: boolean,
    private readonly isAlive: () => boolean,
  ) {
    this.simulation = context.simulation;
    this.notes = new StateNotes(this.simulation, actorName(storeId));
  }

  changed(peer: ObservedPeer): void {
    if (!this.isAlive()) return;
    this.regions.changed(peer, this.isAlive);
    this.recordStatus(peer);
  }

  private recordStatus(peer: ObservedPeer): void {
    this.notes.show(() => ({ ...this.nameRegion(peer), ...describePeer(peer) }));
    const status = peer.raft.status();
    const before = this.recorded.get(peer.regionId);
    if (before !== undefined && isSameStatus(before, status)) return;
    this.recorded.set(peer.regionId, status);
    const { role, term, commit, applied } = status;
    if (role === 'leader' && before?.role !== role) this.context.tactics.observe({ kind: 'lead', actor: this.storeId });
    const leader = storeOf(peer, status.leader);
    this.simulation.record(actorName(this.storeId), 'status', {
      ...this.nameRegion(peer),
      role,
      term,
      commit,
      applied,
      leader,
    });
  }

  private nameRegion({ regionId }: ObservedPeer): { readonly region?: number } {
    return this.namesRegions ? { region: regionId } : {};
  }

  removed(peer: ObservedPeer): void {
    if (!this.isAlive()) return;
    this.recorded.delete(peer.regionId);
    this.simulation.record(actorName(this.storeId), 'status', { region: peer.regionId, role: 'removed' });
  }

  acknowledged(peer: ObservedPeer, proposal: Proposal, reader: EngineSnapshot | undefined): void {
    if (!this.isAlive()) return;
    this.regions.checkAcknowledged(this.storeId, peer, proposal);
    if (reader !== undefined) this.checkReader(reader, proposal);
  }

  /** Checks that no reader is handed out twice. Each receiver closes its reader, so a reader cannot be shared. */
  private checkReader(reader: EngineSnapshot, { index, term }: Proposal): void {
    const before = this.readers.get(reader);
    const message = (): string =>
      `store ${this.storeId} answers a read, entry ${index} of term ${term}. Expected a reader that no other ` +
      `answer has, found the reader that is already in the answer to entry ${before}. ` +
      'The receiver of an answer closes its reader.';
    check(before === undefined, 'one reader per answer', message, () => ({ actors: [actorName(this.storeId)], index }));
    this.readers.set(reader, index);
  }
}

/** Whether two statuses are equal in the fields that the trace records. */
function isSameStatus(one: RaftStatus, other: RaftStatus): boolean {
  return (
    one.role === other.role &&
    one.term === other.term &&
    one.commit === other.commit &&
    one.applied === other.applied &&
    one.leader === other.leader
  );
}
