/** What `StallWatch` reads of a peer. */
export interface LedPeer {
  readonly self: { readonly id: number };
  readonly region: {
    readonly peers: readonly { readonly id: number; readonly storeId: number }[];
    readonly regionEpoch?: { readonly version: number } | undefined;
  };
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

/** A healthy region has settled after an election or a split before this many further samples are taken. */
const SAMPLES_UNTIL_SETTLED = 3;

/** If no sample was taken for this long, the process was paused. */
const PAUSE_MS = 5_000;

/**
 * Finds the **stalled** followers of a store's leaders: they are behind, and their match index has stopped growing. It
 * samples the leaders, so that replication itself costs nothing more.
 */
export class StallWatch {
  private behind = new Map<LedPeer, readonly Behind[]>();
  private samples = 0;
  private sampledAtMs: number;
  /** The number of samples at the end of the last pause. */
  private resumedAt = 0;
  /** For each leader, the number of samples when it was first seen in its term. */
  private readonly elections = new WeakMap<LedPeer, { readonly term: number; readonly at: number }>();
  /** For each peer, the version of its region, and the number of samples when that was seen to change. */
  private readonly splits = new WeakMap<LedPeer, { readonly version: number; readonly at: number }>();

  constructor(private readonly now: () => number = () => performance.now()) {
    this.sampledAtMs = now();
  }

  /** Call it once per `SAMPLE_INTERVAL_MS`. Hibernating peers can be left out, because no follower is behind them. */
  sample(peers: readonly LedPeer[]): void {
    if (this.wasPaused()) this.resumedAt = this.samples;
    this.samples++;
    this.sampledAtMs = this.now();
    const behind = new Map<LedPeer, readonly Behind[]>();
    for (const peer of peers) {
      this.electedAt(peer);
      this.splitAt(peer);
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

  /** Whether this store has started or resumed too recently to be stalled. Its leaders also count its absence. */
  hasJustReturned(): boolean {
    return this.wasPaused() || this.samples - this.resumedAt <= SAMPLES_UNTIL_STALLED;
  }

  /** Whether the peer was elected too recently to have stalled followers. They also count the time without a leader. */
  isNewLeader(peer: LedPeer): boolean {
    const electedAt = this.electedAt(peer);
    return electedAt !== undefined && this.samples - electedAt <= SAMPLES_UNTIL_STALLED;
  }

  isJustElected(peer: LedPeer): boolean {
    const electedAt = this.electedAt(peer);
    return electedAt !== undefined && this.samples - electedAt < SAMPLES_UNTIL_SETTLED;
  }

  hasJustSplit(peer: LedPeer): boolean {
    return this.samples - this.splitAt(peer) < SAMPLES_UNTIL_SETTLED;
  }

  /** Remembers when a region is first seen with a new version, and returns that; `-Infinity` if it never was. */
  private splitAt(peer: LedPeer): number {
    const version = peer.region.regionEpoch?.version ?? 0;
    const last = this.splits.get(peer);
    if (last?.version !== version) this.splits.set(peer, { version, at: last ? this.samples : -Infinity });
    return this.splits.get(peer)!.at;
  }

  private wasPaused(): boolean {
    return this.now() - this.sampledAtMs >= PAUSE_MS;
  }

  /** Remembers when a leader is first seen in its term, and returns that. */
  private electedAt(peer: LedPeer): number | undefined {
    const { role, term } = peer.inspect();
    if (role !== 'leader') return undefined;
    if (this.elections.get(peer)?.term !== term) this.elections.set(peer, { term, at: this.samples });
    return this.elections.get(peer)!.at;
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
