import type { Engine } from '#kit/engine';

import type { StorePolicies } from './policies';
import type { StorePeers } from './store-peers';

export interface LoopEnvironment {
  /** The engine of the rounds. */
  readonly engine: Engine;
  /** The engine below it, which adds no syncs. A restart repeats the deletion of a removed peer if a crash loses it. */
  readonly disk: Engine;
  readonly peers: StorePeers;
  readonly policies: Pick<StorePolicies, 'rounds'>;
  readonly failed: (error: unknown) => void;
}

/**
 * The loop of a store. It processes the pending work of all peers in **rounds**. A round takes the ready of each peer
 * that has one. It writes their new entries to the disk, sends their messages, applies their committed entries, and
 * answers the clients (`handleReadies` of lab2b). Work that arrives meanwhile waits for the next round.
 */
export class StoreLoop {
  private running = false;
  /** Completes when the current loop ends; completed if no loop runs. */
  private ending = Promise.resolve();

  constructor(private readonly environment: LoopEnvironment) {}

  /** Starts the loop, unless it is running. It ends when no peer has pending work. */
  start(): void {
    if (!this.running && this.environment.policies.rounds.isNeeded()) this.ending = this.run();
  }

  get isRunning(): boolean {
    return this.running;
  }

  /** Completes after the disk writes in flight. */
  get ended(): Promise<void> {
    return this.ending;
  }

  private async run(): Promise<void> {
    const { engine, disk, peers, policies, failed } = this.environment;
    const { rounds } = policies;
    this.running = true;
    try {
      for (;;) {
        const prepared = rounds.prepare();
        if (prepared !== undefined) await prepared;
        if (peers.hasRemovals) await peers.finishRemovals(disk);
        const busy = rounds.select();
        if (busy.length > 0) await rounds.process(engine, busy);
        for (const peer of busy) {
          peer.processed();
          peers.processed(peer);
        }
        // The loop ends after a round that had nothing to do.
        const finished = rounds.finish(busy);
        if (finished !== undefined) await finished;
        else if (busy.length === 0) break;
      }
    } catch (error) {
      failed(error);
    } finally {
      this.running = false;
    }
  }
}
