/** A broken clause as a value, for contracts whose clauses need different texts for `Call.given`. */
import type { Call, Clause, Effect, Values } from './contract';

export interface Breach {
  readonly clause: Clause;
  /** See `Call.given`. */
  readonly given: string;
  readonly values: Values;
  readonly effect?: Effect | undefined;
}

const RETURNS_RESPONSE: Clause = {
  broken: 'returned no response',
  hint: 'Does every path through the function, and through its callbacks, end with a `return` of the response?',
};

/** The breach of a function that must return a response. Check it first: the other clauses would read its fields. */
export function findNoResponse(response: unknown, given: () => string): Breach | undefined {
  if (response !== undefined && response !== null) return undefined;
  return { clause: RETURNS_RESPONSE, given: given(), values: { result: ['a response', String(response)] } };
}

/** Does nothing if there is no breach. */
export function blame(call: Call, breach: Breach | undefined): void {
  if (breach === undefined) return;
  call.given(() => breach.given);
  call.check(false, breach.clause, () => breach.values, breach.effect);
}
