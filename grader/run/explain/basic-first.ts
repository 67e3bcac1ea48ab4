import type { GradedTest, SimulatedTest } from '#grader/catalogue/graded-test';
import { recordOf } from '#grader/catalogue/properties';
import { LEVELS, type Level } from '#grader/catalogue/property-record';
import type { Verdict } from '#harness/verdict/verdict';

/** The fields by which failures are sorted: see `LEVELS`. */
export interface FailureKind {
  readonly testId: string;
  readonly verdict: Verdict;
  /** The violated property. */
  readonly property: string;
}

const LEVEL_OF_METHOD: Readonly<Record<SimulatedTest['method'], Level | undefined>> = {
  scripted: 'scripted test',
  exploration: 'exploration',
  simulation: undefined,
};

/** The position of a failure's level; lower is more basic. */
export function levelOf(failure: FailureKind, test: GradedTest): number {
  return LEVELS.indexOf(nameOfLevel(failure, test));
}

function nameOfLevel({ verdict, property }: FailureKind, test: GradedTest): Level {
  if (verdict === 'unknown') return 'internal error';
  const { level, levelInSimulation = 'invariant' } = recordOf(property);
  if (level !== undefined) return level;
  if (verdict === 'crash') return 'crash';
  const byMethod = test.kind === 'simulated' ? LEVEL_OF_METHOD[test.method] : 'scripted test';
  return byMethod ?? levelInSimulation;
}
