/** What `StallWatch` reads of a peer. */
export interface LedPeer {
  readonly self: { readonly id: number };
  readonly region: { readonly peers: readonly { readonly id: number; readonly storeId: number }[] };
  status(): { readonly lastIndex: number };
  inspect(): {
    readonly role: string;
    readonly term: number;
    readonly progress: ReadonlyMap<number, { readonly match: number }>;
  };
}

/** A follower that lacks entries of its leader. */
interface Behind {
  readonly id: number;
  readonly storeId: number;
  readonly term: number;
  readonly match: number;
  /** How many consecutive earlier samples have found it behind, with the same term and match index. */
  readonly samples: number;
}

export const SAMPLE_INTERVAL_MS = 1_000;

/** We count samples instead of time, so that a leader whose own process was paused does not blame its followers. */
export const SAMPLES_UNTIL_STALLED = 10;

/**
 * Finds the **stalled** followers of a store's leaders: they are behind, and their match index has stopped growing. It
 * samples the leaders, so that replication itself costs nothing more.
 */
export class StallWatch {
  private behind = new Map<LedPeer, readonly Behind[]>();

  /** Call it once per `SAMPLE_INTERVAL_MS`. Hibernating peers can be left out, because no follower is behind them. */
  sample(peers: readonly LedPeer[]): void {
    const behind = new Map<LedPeer, readonly Behind[]>();
    for (const peer of peers) {
      const followers = this.followersBehind(peer);
      if (followers.length > 0) behind.set(peer, followers);
    }
    this.behind = behind;
  }

  /** The stores of the peer's stalled followers; none if it does not lead. */
  stalledStores(peer: LedPeer): number[] {
    return this.followersBehind(peer)
      .filter(({ samples }) => samples > SAMPLES_UNTIL_STALLED)
      .map(({ storeId }) => storeId);
  }

  private followersBehind(peer: LedPeer): Behind[] {
    const { role, term, progress } = peer.inspect();
    if (role !== 'leader') return [];
    const { lastIndex } = peer.status();
    return peer.region.peers.flatMap(({ id, storeId }) => {
      const match = progress.get(id)?.match ?? 0;
      if (id === peer.self.id || match >= lastIndex) return [];
      const last = this.behind.get(peer)?.find((old) => old.id === id && old.term === term && old.match === match);
      return [{ id, storeId, term, match, samples: last === undefined ? 0 : last.samples + 1 }];
    });
  }
}
