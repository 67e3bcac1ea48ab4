import type { Peer } from '#cluster/store/peer';
import type { ObservedPeer, StoreObserver } from '#cluster/store/store-observer';
import type { Region } from '#kit/wire/meta';
import { inspectPeer, type PeerInspection } from './store-inspection';

/**
 * Reports when a peer becomes the leader of its region, and when a region that it leads changes. Also counts term
 * changes. It is called for every message, so it must be cheap.
 */
export class LeaderWatch implements StoreObserver {
  /** The term and region that were last reported for each leader on this store, by region id. */
  private readonly reported = new Map<number, { readonly term: number; readonly region: Region }>();
  private readonly terms = new Map<number, number>();
  /** How often a peer has moved to a later term. */
  termChanges = 0;

  constructor(private readonly leads: (region: PeerInspection) => void) {}

  changed(peer: ObservedPeer): void {
    const { role, term } = peer.inspect();
    const lastTerm = this.terms.get(peer.regionId);
    if (lastTerm !== term) {
      this.terms.set(peer.regionId, term);
      if (lastTerm !== undefined) this.termChanges++;
    }
    if (role !== 'leader') return;
    const last = this.reported.get(peer.regionId);
    if (last?.term === term && last.region === peer.region) return;
    this.reported.set(peer.regionId, { term, region: peer.region });
    this.leads(inspectPeer(peer as Peer));
  }

  acknowledged(): void {
    // This observer ignores acknowledgements.
  }
}
