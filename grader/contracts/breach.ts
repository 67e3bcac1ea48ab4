/** A broken clause as a value, for contracts whose clauses need different texts for `Call.given`. */
import type { Call, Clause, Effect, Values } from './contract';

export interface Breach {
  readonly clause: Clause;
  /** See `Call.given`. */
  readonly given: string;
  readonly values: Values;
  readonly effect?: Effect | undefined;
}

/** Does nothing if there is no breach. */
export function blame(call: Call, breach: Breach | undefined): void {
  if (breach === undefined) return;
  call.given(() => breach.given);
  call.check(false, breach.clause, () => breach.values, breach.effect);
}
