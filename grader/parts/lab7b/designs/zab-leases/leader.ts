/**
 * The leader of one epoch. It executes each operation at once, and broadcasts the outcome of an update. It holds each
 * response back until a majority has the state on disk from which the response was made.
 */
import type { Node, Operation, Result } from '#kit/design/replicated-store';
import { broadcast, reachedByMajority } from './group';
import { LEASE_MS, type Message, type MessageOf, PING_MS, type Transaction, type Zxid } from './messages';
import type { Store } from './store';

/** The leader uses less of the lease than it was granted, because clocks drift. */
const USABLE_LEASE_MS = 0.9 * LEASE_MS;
/** A follower that lacks more transactions than these gets a snapshot. */
const RECENT_TRANSACTIONS = 100;

export class Leader {
  private readonly epoch: number;
  private readonly startedAt: number;
  /** The counter that a majority has on disk. At first, not even the inherited state (counter 0) is committed. */
  private committed = -1;
  private readonly durable = new Map<number, number>();
  /** For each follower, when the latest ping that it has answered was sent. Its promise began no earlier. */
  private readonly grantedAt = new Map<number, number>();
  private readonly repairedAt = new Map<number, number>();
  private readonly recent: Transaction[] = [];
  private readonly held: { counter: number; to: number; response: Message }[] = [];

  constructor(
    private readonly node: Node<Message>,
    private readonly store: Store,
  ) {
    this.epoch = store.zxid.epoch;
    this.startedAt = node.runtime.now();
  }

  ping(): void {
    broadcast(this.node, { type: 'ping', ...this.store.zxid, sentAt: this.node.runtime.now() });
  }

  hasLostMajority(): boolean {
    return this.node.runtime.now() > Math.max(this.startedAt, this.leaseStart()) + LEASE_MS;
  }

  onRequest(from: number, { client, sequence, operation }: MessageOf<'request'>): void {
    if (operation.kind === 'get') {
      // While the lease lasts there is no later leader. Without it, the client has to try again.
      if (this.hasLease()) this.respond(from, client, sequence, this.store.values.get(operation.key) ?? null);
      return;
    }
    if (sequence > (this.store.sessions.get(client)?.sequence ?? 0)) this.propose(client, sequence, operation);
    const session = this.store.sessions.get(client)!;
    if (session.sequence === sequence) this.respond(from, client, sequence, session.result);
  }

  onAck(from: number, { epoch, counter }: Zxid): void {
    if (epoch !== this.epoch) return;
    this.durable.set(from, Math.max(counter, this.durable.get(from) ?? -1));
    this.committed = Math.max(this.committed, reachedByMajority(this.node, this.durable.values()));
    this.release();
  }

  onPong(from: number, { epoch, sentAt, stuckAt }: MessageOf<'pong'>): void {
    if (epoch !== this.epoch) return;
    this.grantedAt.set(from, Math.max(sentAt, this.grantedAt.get(from) ?? -Infinity));
    if (stuckAt !== null) this.repair(from, stuckAt);
  }

  private leaseStart(): number {
    // The leader counts too: it supports no candidate while it leads.
    return reachedByMajority(this.node, [this.node.runtime.now(), ...this.grantedAt.values()]);
  }

  private hasLease(): boolean {
    return this.node.runtime.now() < this.leaseStart() + USABLE_LEASE_MS;
  }

  private propose(client: number, sequence: number, update: Exclude<Operation, { kind: 'get' }>): void {
    const current = this.store.values.get(update.key) ?? null;
    const succeeds = update.kind !== 'cas' || update.expected === current;
    const value = update.kind === 'append' ? (current ?? '') + update.value : update.value;
    const session = { sequence, result: update.kind === 'cas' ? succeeds : null };
    const write = succeeds ? { key: update.key, value } : null;
    const transaction = { counter: this.store.zxid.counter + 1, client, session, write };
    this.store.apply(transaction);
    this.recent.push(transaction);
    if (this.recent.length > RECENT_TRANSACTIONS) this.recent.shift();
    broadcast(this.node, { type: 'propose', epoch: this.epoch, transactions: [transaction] });
  }

  private respond(to: number, client: number, sequence: number, result: Result): void {
    this.held.push({ counter: this.store.zxid.counter, to, response: { type: 'response', client, sequence, result } });
    this.release();
  }

  private release(): void {
    while (this.held.length > 0 && this.held[0]!.counter <= this.committed) {
      const { to, response } = this.held.shift()!;
      this.node.send(to, response);
    }
  }

  /** Sends a follower what it lacks. A state of another epoch can have transactions that were never committed. */
  private repair(follower: number, stuckAt: Zxid): void {
    const { node, store, epoch, recent } = this;
    if (node.runtime.now() < (this.repairedAt.get(follower) ?? -Infinity) + PING_MS / 2) return;
    this.repairedAt.set(follower, node.runtime.now());
    const known = recent.length - (store.zxid.counter - stuckAt.counter);
    if (stuckAt.epoch !== epoch || known < 0) node.send(follower, { type: 'snap', epoch, snapshot: store.snapshot() });
    else node.send(follower, { type: 'propose', epoch, transactions: recent.slice(known) });
  }
}
