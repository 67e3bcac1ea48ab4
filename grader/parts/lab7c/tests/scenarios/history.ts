import { textOf } from '#kit/bytes';
import type { Requests } from '#kit/design/transaction-client';

/** A commit timestamp, or a rollback. */
export type Decision = bigint | 'rolled back';

/**
 * The requests of one transaction that the stores have accepted, in their order. Nothing is ever removed or replaced.
 * The first request that names a key counts, so a repeated request changes nothing.
 */
export class RequestHistory {
  private readonly prewrites: { readonly names: readonly string[]; readonly request: Requests['kvPrewrite'] }[] = [];
  private readonly decisions: { readonly names: readonly string[]; readonly decision: Decision }[] = [];

  /** The keys that the transaction has prewritten, and that no decision has reached. */
  get undecided(): readonly string[] {
    const prewritten = new Set(this.prewrites.flatMap(({ names }) => names));
    return [...prewritten].filter((name) => this.stateOf(name) === 'locked');
  }

  addPrewrite(request: Requests['kvPrewrite']): void {
    this.prewrites.push({ names: request.mutations.map(({ key }) => textOf(key)), request });
  }

  addDecision(names: readonly string[], decision: Decision): void {
    this.decisions.push({ names, decision });
  }

  prewriteOf(name: string): Requests['kvPrewrite'] | undefined {
    return this.prewrites.find(({ names }) => names.includes(name))?.request;
  }

  stateOf(name: string): Decision | 'locked' | 'not locked' {
    const decided = this.decisions.find(({ names }) => names.includes(name));
    if (decided !== undefined) return decided.decision;
    return this.prewriteOf(name) === undefined ? 'not locked' : 'locked';
  }

  /** The timestamp at which the transaction has committed the key; 0 if it has not. */
  commitOf(name: string): bigint {
    const state = this.stateOf(name);
    return typeof state === 'bigint' ? state : 0n;
  }
}
