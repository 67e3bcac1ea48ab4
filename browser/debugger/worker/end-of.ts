import type { End } from '#cli/debug/messages';
import { optionsToFind } from '#grader/catalogue/extra-tests';
import { type TestedSolution, shownFailure } from '#grader/worker/run-task';
import type { RunResult } from '#harness/scenario/run-scenario';
import type { Decision } from '#harness/simulation/decisions/decision';

import { type DebuggedTest, hasUndeclaredFault } from './allowed-faults';

const DOUBT = 'After your decisions, a correct solution can fail this test, too.';

/** How a run has ended after these decisions. */
export function endOf(
  run: RunResult,
  decisions: readonly Decision[],
  tested: TestedSolution & { readonly test: DebuggedTest },
): End {
  if (run.failure === undefined) return { verdict: 'pass', property: '', message: '', canBeTest: false };
  const { test, course } = tested;
  const { verdict, property, message } = shownFailure(run.failure, tested, run);
  // Decisions can hold back any event, and so prevent progress.
  const isDoubtful = (property === 'liveness' && decisions.length > 0) || hasUndeclaredFault(test, decisions);
  // A saved test would not find a graded test that needs an option such as `--course`.
  const canBeTest = !isDoubtful && verdict !== 'unknown' && optionsToFind(test.id, course)?.length === 0;
  return { verdict, property, message: message + (isDoubtful ? `\n${DOUBT}` : ''), canBeTest };
}
