import { Backoff } from '#cluster/client/backoff';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { bytesOf } from '#kit/bytes';
import { catalogueKey } from '#kit/sql/keys';
import { startTimeMs, readLeases } from '#sql/catalogue/leases';
import type { Interruption } from '#sql/executor/interruption';

import type { LockHold, LockLease } from './lock-lease';
import type { SharedState } from './shared-state';

interface LockHolder {
  readonly node: string;
  readonly connection: number;
}

/** The longest pause between two attempts to get a lock, in milliseconds. */
const POLL_MS_MAX = 100;

/**
 * Each server counts its connections from 1.
 * Programs compare a holder with `CONNECTION_ID()`, or pass it to `KILL`.
 */
const OTHER_SERVER = 2 ** 31;

const decoder = new TextDecoder();
const keyOf = (name: string): Uint8Array => catalogueKey(`lock/${name}`);

/**
 * The locks of `GET_LOCK` of one session. Each is a key in the cluster that names its holder. It is valid for one
 * term of the lease of the holder's server (`LockLease`), so the locks of a dead server end by themselves.
 */
export class NamedLocks {
  /** How often the session has got each lock. */
  private readonly held = new Map<string, { count: number; readonly hold: LockHold }>();

  constructor(
    private readonly shared: SharedState,
    private readonly connection: number,
    private readonly lease: LockLease,
  ) {}

  /** @returns whether the session has got the lock in time */
  async acquire(name: string, timeoutMs: number, interruption: Interruption): Promise<boolean> {
    const known = this.held.get(name);
    if (known !== undefined) {
      await this.lease.confirm();
      known.count++;
      return true;
    }
    const { runtime } = this.shared.node;
    const deadline = runtime.now() + timeoutMs;
    const backoff = new Backoff(
      { random: (n) => runtime.random(n), sleep: (ms) => interruption.sleep(ms) },
      POLL_MS_MAX,
    );
    await interruption.wait(this.shared.releases.untilDone(this.connection));
    const { lockWaiters } = this.shared;
    const waiters = lockWaiters.get(name) ?? new Set<number>();
    lockWaiters.set(name, waiters.add(this.connection));
    try {
      for (;;) {
        // Only this server's first waiter asks the cluster. Otherwise, a session that releases the lock and calls again
        // at once would win every time.
        const isNext = waiters.values().next().value === this.connection;
        const isLate = runtime.now() >= deadline;
        const term = isNext || isLate ? await this.tryToTake(name) : undefined;
        if (term === this.shared.node.term) {
          // The connection may have closed meanwhile, and released its other locks.
          interruption.throwIfAborted();
          this.held.set(name, { count: 1, hold: this.lease.hold(term) });
          return true;
        }
        // The lease had a gap after the lock was taken, so another session may have it by now.
        if (term !== undefined) continue;
        if (isLate) return false;
        await backoff.wait();
      }
    } catch (error) {
      // A commit without an answer may have taken the lock.
      this.remove(name).catch(() => undefined);
      throw error;
    } finally {
      waiters.delete(this.connection);
      if (waiters.size === 0) lockWaiters.delete(name);
    }
  }

  /** @returns the term of the lease in which the lock was taken; `undefined` if another session has it */
  private tryToTake(name: string): Promise<number | undefined> {
    const { node } = this.shared;
    const own: LockHolder = { node: node.id, connection: this.connection };
    // `withSchema` makes sure that this server has a lease.
    return node.withSchema(() => {
      const { term } = node;
      return node.client.run(async (transaction) => {
        node.readsAt(transaction.startTimestamp);
        const holder = await liveHolder(transaction, name);
        if (holder !== undefined && !this.isOwn(holder)) return undefined;
        // An own key is written again, to conflict with a session that has seen a gap in the lease.
        transaction.put(keyOf(name), bytesOf(JSON.stringify(own)));
        return term;
      });
    });
  }

  /** @returns `false` if another session has the lock, `undefined` if no session has it */
  async release(name: string): Promise<boolean | undefined> {
    const known = this.held.get(name);
    if (known === undefined) return (await this.holderOf(name)) === undefined ? undefined : false;
    if (--known.count > 0) await this.lease.confirm();
    else {
      this.held.delete(name);
      await this.remove(name, known.hold);
      this.lease.check();
    }
    return true;
  }

  /** @returns how many locks were released. A lock counts as often as the session has got it */
  async releaseAll(): Promise<number> {
    const held = [...this.held];
    this.held.clear();
    await Promise.all(held.map(([name, { hold }]) => this.remove(name, hold)));
    this.lease.check();
    return held.reduce((sum, [, { count }]) => sum + count, 0);
  }

  /** The id of the connection that has the lock, plus `OTHER_SERVER` if it belongs to another server. */
  async holderOf(name: string): Promise<number | undefined> {
    const holder = await this.shared.node.client.run((transaction) => liveHolder(transaction, name));
    await this.lease.confirm();
    if (holder === undefined) return undefined;
    return holder.connection + (holder.node === this.shared.node.id ? 0 : OTHER_SERVER);
  }

  private remove(name: string, hold?: LockHold): Promise<void> {
    return this.shared.releases.run(this.connection, async () => {
      if (hold !== undefined) await this.lease.end(hold);
      await this.shared.node.client.run(async (transaction) => {
        const holder = await storedHolder(transaction, name);
        if (holder !== undefined && this.isOwn(holder)) transaction.delete(keyOf(name));
      });
    });
  }

  private isOwn({ node, connection }: LockHolder): boolean {
    return node === this.shared.node.id && connection === this.connection;
  }
}

async function storedHolder(transaction: ClientTransaction, name: string): Promise<LockHolder | undefined> {
  const bytes = await transaction.get(keyOf(name));
  return bytes && (JSON.parse(decoder.decode(bytes)) as LockHolder);
}

async function liveHolder(transaction: ClientTransaction, name: string): Promise<LockHolder | undefined> {
  const holder = await storedHolder(transaction, name);
  if (holder === undefined) return undefined;
  const lease = (await readLeases(transaction)).find(({ node }) => node === holder.node);
  return lease !== undefined && lease.expiresAtMs >= startTimeMs(transaction) ? holder : undefined;
}
