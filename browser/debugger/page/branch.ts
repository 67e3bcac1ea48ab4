import type { End, StepEvent } from '#cli/debug/messages';
import type { DecisionAt } from '#harness/simulation/decisions/decision';

/** A run with the decisions of a person. */
export interface Branch {
  readonly name: string;
  /** The name of the branch that it left. */
  readonly from?: string;
  decisions: readonly DecisionAt[];
  /** The trace of the first `steps` events. */
  trace: readonly StepEvent[];
  steps: number;
  /** How it ends, once this is known. */
  end: End | undefined;
}
