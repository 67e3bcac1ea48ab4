import { cover } from '#cluster/coverage';
import { handleReadies } from '#labs/lab2b/handle-readies';
import type { Engine } from '#kit/engine';

import { mustSync, withoutSyncs } from '#cluster/production/parallel-writes';
import type { Peer } from './peer';
import type { StoreConfig } from './store-config';
import type { StorePeers } from './store-peers';

/** A store whose disk needs longer for one round loses its leaderships. */
const ROUND_TICKS_MAX = 60;

export interface LoopEnvironment {
  readonly engine: Engine;
  readonly peers: StorePeers;
  /** See `StoreEnvironment`. */
  readonly gather?: (() => Promise<void>) | undefined;
  /** Executes the commands that have waited for this round. */
  readonly gathered: () => void;
  readonly isStopped: () => boolean;
  readonly failed: (error: unknown) => void;
}

/**
 * Processes the pending work of all peers of a store, in rounds: one round writes, sends, applies and answers
 * (`handleReadies` of part 2b), for all peers together. Work that arrives while the disk is busy is batched in the next
 * round.
 */
export class StoreLoop {
  private isRunning = false;
  /** The ticks since the current round began. */
  private roundTicks = 0;
  /** Completes when the current loop ends; completed if no loop runs. */
  private ending = Promise.resolve();

  constructor(
    private readonly config: Required<StoreConfig>,
    private readonly environment: LoopEnvironment,
  ) {}

  /** Starts the loop, unless it is running. It ends when no peer has pending work. */
  start(): void {
    if (!this.isRunning) this.ending = this.run();
  }

  /** Completes after the disk writes in flight. */
  get ended(): Promise<void> {
    return this.ending;
  }

  tick(): void {
    this.roundTicks++;
  }

  /**
   * Whether heartbeats should not wait for the current round. If it never ends, the disk is stuck, and other stores
   * should lead.
   */
  get isRoundLong(): boolean {
    if (!this.isRunning || this.config.profile === 'course') return false;
    return this.roundTicks >= this.config.heartbeatTicks && this.roundTicks <= ROUND_TICKS_MAX;
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    try {
      const { engine, peers, gather, gathered, isStopped } = this.environment;
      for (;;) {
        this.roundTicks = 0;
        if (gather !== undefined) await gather();
        if (peers.hasRemovals) await peers.finishRemovals(engine);
        gathered();
        const busy = isStopped() ? [] : peers.takeReady();
        if (busy.length === 0) break;
        await this.processReadies(busy);
        for (const peer of busy) {
          peer.processed();
          peer.answerReads();
          peers.processed(peer);
        }
      }
    } catch (error) {
      this.environment.failed(error);
    } finally {
      this.isRunning = false;
    }
  }

  private processReadies(busy: readonly Peer[]): Promise<void> {
    const { engine } = this.environment;
    if (this.config.profile === 'course') return handleReadies(engine, busy);
    for (const peer of busy) peer.outbox.sendAppendsEarly();
    if (busy.some((peer) => mustSync(peer.inspect()))) return handleReadies(engine, busy);
    cover('a round needed no sync');
    return withoutSyncs(engine, (unsynced) => handleReadies(unsynced, busy));
  }
}
