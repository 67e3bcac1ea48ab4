import { testById } from '#grader/catalogue/suites';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { GradedProperty } from '#harness/scenario/property';
import type { Verdict } from '#harness/scenario/verdict';

/** The fields by which failures are sorted: see `LEVELS`. */
export interface FailureKind {
  readonly testId: string;
  readonly verdict: Verdict;
  /** The violated property. */
  readonly property: string;
}

/**
 * The levels of failures, the most basic first. A failure often causes failures of later levels. The earlier the level,
 * the nearer the failure is to its cause, and the less there is to read.
 */
const LEVELS = [
  /** Missing code explains everything that depends on it. */
  'not implemented',
  /** Code that was refused has never run. */
  'refused to load',
  /** Few calls, each with its expected result. */
  'scripted test',
  /** The shortest sequence of steps that leads to the failure. */
  'exploration',
  /** A long run, which ends at the first wrong state. */
  'invariant',
  /**
   * The stack names the line that failed: often an assertion about a state that was wrong before. Every level above
   * names that state.
   */
  'crash',
  /** It shows when clients compare what they saw. The wrong step was earlier. */
  'linearizability',
  /** Something that should happen does not. No step is wrong by itself. */
  'liveness',
  /** The results are right, but cost too much: a wrong result often has the same reason, and shows it. */
  'measurement',
  /** There is nothing to learn about the solution. */
  'internal error',
] as const;

type Level = (typeof LEVELS)[number];

/** The level of a failure in a simulation that violates this property. Every other property is an invariant. */
const LEVEL_IN_SIMULATION: Readonly<Record<string, Level>> = {
  linearizability: 'linearizability',
  'snapshot isolation': 'linearizability',
  'total balance': 'linearizability',
  coverage: 'liveness',
};

/** These properties limit a figure of a whole run. */
const MEASUREMENTS: ReadonlySet<string> = new Set<GradedProperty>([
  'messages per command',
  'syncs per command',
  'time per command',
]);

/** In a scripted test, too, these come last: many ticks have passed since the wrong step. */
const LATE: Readonly<Record<string, Level>> = { liveness: 'liveness', 'elected leader': 'liveness' };

const LEVEL_OF_METHOD: Readonly<Record<SimulatedTest['method'], Level | undefined>> = {
  scripted: 'scripted test',
  exploration: 'exploration',
  simulation: undefined,
};

/** The position of a failure's level; lower is more basic. */
export function levelOf(failure: FailureKind): number {
  return LEVELS.indexOf(nameOfLevel(failure));
}

function nameOfLevel({ testId, verdict, property }: FailureKind): Level {
  if (verdict === 'unknown') return 'internal error';
  if (property === 'not implemented') return 'not implemented';
  if (property === 'does not load' || property === 'forbidden call') return 'refused to load';
  if (verdict === 'crash') return 'crash';
  if (MEASUREMENTS.has(property)) return 'measurement';
  const test = testById(testId);
  const byMethod = test.kind === 'simulated' ? LEVEL_OF_METHOD[test.method] : 'scripted test';
  return LATE[property] ?? byMethod ?? LEVEL_IN_SIMULATION[property] ?? 'invariant';
}
