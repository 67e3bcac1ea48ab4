import type { Socket } from 'node:net';

/** An open connection on which nothing has arrived for this long is pinged, in milliseconds. */
export const PING_AFTER_MS = 3_000;

/**
 * An open connection on which nothing has arrived for this long is closed, in milliseconds. It leaves 5 s for the
 * answer to a ping, because a process that is only busy for a few seconds must keep its connections.
 */
export const SILENCE_MS = 8_000;

const TICK_MS = 500;

const watches = new Set<SilenceWatch>();
let ticker: NodeJS.Timeout | undefined;

/**
 * Destroys a socket on which nothing arrives. TCP alone would retransmit for a quarter of an hour, and would wait
 * forever for a machine that has accepted the bytes and then lost its power.
 *
 * The watch counts the ticks of a timer instead of reading a clock. A pause of this process is then only one tick, so
 * it is not mistaken for silence of the other side.
 */
export class SilenceWatch {
  /** Whether the watch has destroyed the socket. */
  hasExpired = false;
  /** Asks the other side for a sign of life. */
  ping: (() => void) | undefined;
  /** Whole ticks count, so the first tick after a sign of life makes this 0. */
  private silentMs = -TICK_MS;

  constructor(
    private readonly socket: Socket,
    public limitMs: number,
  ) {
    watches.add(this);
    ticker ??= setInterval(() => watches.forEach((watch) => watch.tick()), TICK_MS).unref();
    socket.once('connect', () => this.heard()).once('close', () => this.stop());
  }

  /** Records a sign of life. */
  heard(): void {
    this.silentMs = -TICK_MS;
  }

  stop(): void {
    watches.delete(this);
    if (watches.size > 0) return;
    clearInterval(ticker);
    ticker = undefined;
  }

  /** Called by the timer that all watches share. */
  tick(): void {
    this.silentMs += TICK_MS;
    if (this.silentMs === PING_AFTER_MS) this.ping?.();
    if (this.silentMs < this.limitMs) return;
    this.hasExpired = true;
    this.stop();
    this.socket.destroy();
  }
}
