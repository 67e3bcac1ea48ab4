import type { End, Explained, StepEvent } from '#cli/debug/messages';
import type { DecisionAt } from '#harness/simulation/decisions/decision';

/**
 * A branch in the debugger: one variant of a run, defined by the user's decisions about which events and faults happen.
 */
export interface Branch {
  readonly name: string;
  /** The name of the branch from which this one forked. */
  readonly from?: string;
  decisions: readonly DecisionAt[];
  /** The trace of the first `steps` events. */
  trace: readonly StepEvent[];
  steps: number;
  /** How the branch ends, once that is known. */
  end: End | undefined;
  /** The story of its failure, once the branch has failed. */
  explained?: Explained;
  /** Whether the user has saved its decisions in a file. */
  isSaved?: boolean | undefined;
}
