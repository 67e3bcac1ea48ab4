import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { withTimeout } from './deadline';
import { RelayedConnection, type StoreTarget } from './relayed-connection';

/**
 * The delay after a failed attempt to connect, in milliseconds. It doubles up to the maximum, which is short: a store
 * that restarts is usually back within an election timeout, and there are few stores.
 */
const BACKOFF_MS = { min: 100, max: 1_000 };

/**
 * Connects to one store on demand, and again after the connection has ended. There is at most one attempt at a time,
 * and none after `close`.
 */
export class StoreChannel {
  /** Why the last attempt has failed; `undefined` if it has succeeded, or if none has ended yet. */
  problem: ConnectionProblem | undefined;
  private connection: RelayedConnection | undefined;
  private attempt: Promise<RelayedConnection | undefined> | undefined;
  private backoffMs = BACKOFF_MS.min;
  /** A value of `performance.now()`. */
  private retryAt = 0;
  private holds = 0;
  private isClosed = false;

  constructor(readonly target: StoreTarget) {}

  /** The open connection, if there is one. */
  get current(): RelayedConnection | undefined {
    return !this.isClosed && this.connection?.isOpen === true ? this.connection : undefined;
  }

  /** Whether `connect` would fail at once: the channel is closed, or an attempt has failed a moment ago. */
  get isDown(): boolean {
    return this.isClosed || performance.now() < this.retryAt;
  }

  /**
   * Returns the open connection, or makes one attempt. Concurrent callers share it.
   * @returns `undefined` if the attempt has failed
   */
  async connect(): Promise<RelayedConnection | undefined> {
    if (this.isDown) return undefined;
    return this.current ?? (this.attempt ??= this.open().finally(() => (this.attempt = undefined)));
  }

  /**
   * Like `connect`, but repeats attempts that get no answer, because the store may only be paused.
   * @returns `undefined` if an attempt was refused, or after `timeoutMs` milliseconds
   */
  async connectWithin(timeoutMs: number): Promise<RelayedConnection | undefined> {
    if (this.current !== undefined) return this.current;
    let isWanted = true;
    const repeat = async (): Promise<RelayedConnection | undefined> => {
      for (;;) {
        const connection = await this.connect();
        if (connection !== undefined || this.isDown || !isWanted) return connection;
      }
    };
    return withTimeout(repeat(), timeoutMs, undefined).finally(() => (isWanted = false));
  }

  /** Keeps the connection open until `release`, even after `close`, so that a call in flight can complete. */
  hold(): void {
    this.holds++;
  }

  release(): void {
    if (--this.holds === 0 && this.isClosed) this.connection?.destroy();
  }

  /** Ends the attempt in flight, and the connection unless it is held. */
  close(): void {
    this.isClosed = true;
    if (this.holds === 0 || this.attempt !== undefined) this.connection?.destroy();
  }

  private async open(): Promise<RelayedConnection | undefined> {
    try {
      this.connection = new RelayedConnection(this.target);
      this.problem = await this.connection.attempt;
    } catch {
      // The constructor throws only for the form of the address.
      this.problem = { kind: 'address', reason: 'an address must have the form host:port, such as 127.0.0.1:20160' };
    }
    if (this.problem === undefined && this.current !== undefined) {
      this.backoffMs = BACKOFF_MS.min;
      return this.current;
    }
    // An attempt without an answer has waited long enough.
    if (this.problem?.kind === 'silent') return undefined;
    this.retryAt = performance.now() + this.backoffMs;
    this.backoffMs = Math.min(BACKOFF_MS.max, 2 * this.backoffMs);
    return undefined;
  }
}
