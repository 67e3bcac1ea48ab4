import type { Address } from '#harness/simulation/address';
import { assert } from '#kit/assert';

import { USABLE_LEASE_MS } from './lease';
import type { Acknowledge, AskLease, CommitNotice, GrantLease, Replicate } from './messages';
import { type Answer, Replica } from './replica';
import type { State } from './state';

export const PRIMARY: Address = 1;

const ASK_MS = 60;

/**
 * A backup replica. It answers reads only while it holds a lease, because during the lease the primary commits no write
 * that this backup lacks. It answers from a new state only once it knows that the state is committed. Until then,
 * another backup might still answer from the previous state.
 */
export class Backup extends Replica {
  protected readonly role = 'backup';
  /** When the lease ends, on this store's clock. */
  protected leaseEnds = -Infinity;

  protected begin(): void {
    this.every(ASK_MS, () => this.askLease());
  }

  private askLease(): void {
    const body: AskLease = { sentAt: this.interfaces.runtime.now(), sequence: this.state.sequence };
    this.interfaces.messages.send(PRIMARY, 'ask', body);
  }

  async read(key: string): Promise<Answer> {
    return this.mayRead() ? this.valueOf(key) : 'elsewhere';
  }

  write(): Promise<void> {
    assert(false, 'clients write at the primary');
  }

  protected mayRead(): boolean {
    return this.holdsLease() && this.committed === this.state.sequence;
  }

  protected holdsLease(): boolean {
    return this.interfaces.runtime.now() < this.leaseEnds;
  }

  protected receive(_from: Address, type: string, body: unknown): void {
    if (type === 'replicate') this.inBackground(this.inTurn(() => this.follow((body as Replicate).state)));
    else if (type === 'grant') this.useLease(body as GrantLease);
    else this.learn((body as CommitNotice).committed);
  }

  protected async follow(next: State): Promise<void> {
    if (this.isNews(next)) await this.persist(next);
    this.acknowledge(this.state.sequence);
  }

  /** Whether a received state is newer than the current one. Messages can be duplicated or late. */
  protected isNews(next: State): boolean {
    return next.sequence > this.state.sequence;
  }

  protected acknowledge(sequence: number): void {
    const body: Acknowledge = { sequence };
    this.interfaces.messages.send(PRIMARY, 'acknowledge', body);
  }

  protected useLease({ sentAt, committed }: GrantLease): void {
    this.leaseEnds = Math.max(this.leaseEnds, sentAt + USABLE_LEASE_MS);
    this.learn(committed);
  }

  private learn(committed: number): void {
    this.committed = Math.max(this.committed, committed);
  }
}
