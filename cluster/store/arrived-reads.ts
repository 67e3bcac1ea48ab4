import type { Peer } from './peer';

/**
 * The peers of a store with reads that have just arrived. Reads that arrive together share their heartbeats, and do not
 * wait for the store's loop.
 */
export class ArrivedReads {
  private peers = new Set<Peer>();

  /**
   * @param gather completes when everything that has already arrived is handled
   * @param start lets these peers ask Raft
   */
  constructor(
    private readonly gather: () => Promise<void>,
    private readonly start: (peers: ReadonlySet<Peer>) => void,
    private readonly failed: (error: unknown) => void,
  ) {}

  add(peer: Peer): void {
    const isFirst = this.peers.size === 0;
    this.peers.add(peer);
    if (!isFirst) return;
    const start = (): void => {
      const { peers } = this;
      this.peers = new Set();
      this.start(peers);
    };
    this.gather().then(start).catch(this.failed);
  }
}
