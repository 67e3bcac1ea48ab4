/** Which decisions a test is written to survive. After any other, even correct code could fail it. */
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Scenario } from '#harness/scenario/scenario';
import type { Decision } from '#harness/simulation/decisions/decision';
import type { FaultKind } from '#harness/simulation/faults/kinds';

export type DebuggedTest = Scenario & Partial<Pick<SimulatedTest, 'origin' | 'usesLabApi' | 'method'>>;

export const DELAYS: readonly FaultKind[] = ['delay', 'reordering', 'clog', 'slow store'];

/** A test that has one of the `kinds` of faults also survives the `decisions`. */
const FAULTS: readonly { name: string; decisions: readonly Decision['do'][]; kinds: readonly FaultKind[] }[] = [
  { name: 'lost messages', decisions: ['drop'], kinds: ['loss', 'cut', 'partition'] },
  { name: 'duplicates', decisions: ['duplicate'], kinds: ['duplication'] },
  { name: 'delays', decisions: ['delay'], kinds: DELAYS },
  // A test with the kind `power failure` expects it only in the stages that it has chosen.
  { name: 'crashes', decisions: ['crash', 'restart'], kinds: ['crash'] },
  { name: 'pauses', decisions: ['pause', 'resume'], kinds: ['pause'] },
  { name: 'cut links', decisions: ['isolate', 'rejoin', 'cut', 'connect'], kinds: ['cut', 'partition'] },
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
  return FAULTS.some((fault) => !declared.includes(fault) && decisions.some((one) => fault.decisions.includes(one.do)));
}

function declaredFaults({ faults }: DebuggedTest): typeof FAULTS {
  return FAULTS.filter(({ kinds }) => kinds.some((kind) => faults.includes(kind)));
}
