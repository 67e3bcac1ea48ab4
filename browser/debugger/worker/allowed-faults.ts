/** Which decisions a test is written to survive. After any other, even correct code could fail it. */
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Scenario } from '#harness/scenario/scenario';
import type { Decision } from '#harness/simulation/decisions/decision';
import type { Disturbance } from '#harness/simulation/faults/fault-definition';
import { survives } from '#harness/simulation/faults/kinds';

export type DebuggedTest = Scenario & Partial<Pick<SimulatedTest, 'origin' | 'usesLabApi' | 'method'>>;

interface UserFault {
  readonly name: Disturbance;
  readonly decisions: readonly Decision['do'][];
}

/** The faults that the user can inject, and the decisions that do so. */
const FAULTS: readonly UserFault[] = [
  { name: 'lost messages', decisions: ['drop'] },
  { name: 'duplicates', decisions: ['duplicate'] },
  { name: 'delays', decisions: ['delay'] },
  { name: 'crashes', decisions: ['crash', 'restart'] },
  { name: 'pauses', decisions: ['pause', 'resume'] },
  { name: 'cut links', decisions: ['isolate', 'rejoin', 'cut', 'connect'] },
];

export interface Allowed {
  readonly decisions: ReadonlySet<Decision['do']>;
  /** See `Moment.limit`. */
  readonly limit?: string;
}

/** Whether the test's script decides each event itself. */
export function isScripted({ method }: DebuggedTest): boolean {
  return method === 'scripted' || method === 'exploration';
}

/** The kinds of decisions that the user can make now. */
export function allowedIn(test: DebuggedTest, { hasHealed }: Pick<ScenarioContext, 'hasHealed'>): Allowed {
  if (isScripted(test)) return { decisions: new Set(), limit: 'This test is a script: it decides each event itself.' };
  // A test with `typekv/lab` injects faults by its own calls, so nobody knows which ones it survives.
  const faults = test.usesLabApi === true ? FAULTS : declaredFaults(test);
  if (hasHealed && test.usesLabApi !== true)
    return { decisions: new Set(), limit: 'The test has ended its faults, and now expects an undisturbed run.' };
  if (faults.length === 0) return { decisions: new Set(['run']), limit: 'This test allows no faults besides its own.' };
  const decisions = new Set(['run', 'heal', ...faults.flatMap((fault) => fault.decisions)] as const);
  if (faults.length === FAULTS.length) return { decisions };
  return { decisions, limit: `This test allows only these faults: ${faults.map(({ name }) => name).join(', ')}.` };
}

/** Whether one of the decisions is a fault that the test does not declare. */
export function hasUndeclaredFault(test: DebuggedTest, decisions: readonly Decision[]): boolean {
  const declared = declaredFaults(test);
  const undeclared = FAULTS.filter((fault) => !declared.includes(fault));
  return undeclared.some((fault) => decisions.some((one) => fault.decisions.includes(one.do)));
}

function declaredFaults({ faults }: DebuggedTest): readonly UserFault[] {
  return FAULTS.filter(({ name }) => survives(faults, name));
}
