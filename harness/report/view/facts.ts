import type { FailureReport } from '#harness/report/report-data';
import type { BrokenClause } from '#harness/report/story/clue';
import type { Diagnosis } from '#harness/verdict/cause';

type Optional =
  | 'headline'
  | 'story'
  | 'clues'
  | 'earlier'
  | 'settings'
  | 'threshold'
  | 'isShrunk'
  | 'isScripted'
  | 'help';

/** Everything that is known about a failure. A `FailureReport` has this shape. */
export interface FailureFacts
  extends
    Pick<FailureReport, 'title' | 'verdict' | 'property' | 'message'>,
    Partial<Pick<FailureReport, Optional | 'hint' | 'hintCommands' | 'debug' | 'docs' | 'case' | 'testPlace'>>,
    Pick<FailureReport, 'printed'>,
    Pick<Diagnosis, 'cause' | 'stack'> {
  /** Missing if the failure is shown without commands. */
  readonly repeat?: Repeat;
  /** The path of the report, if one was written. */
  readonly reportPath?: string | undefined;
  /** Says how the reader opens a page such as `docs/lab1.md#errors`. Default: by the command `docs`. */
  readonly nameOfPage?: (docs: string) => string;
}

/** How the reader can repeat the run. */
export type Repeat = { readonly kind: 'command'; readonly command: string } | { readonly kind: 'hidden test' };

/** Reads the field `replay` of a result or a report. In these released formats, it is empty for a hidden test. */
export function readReplay(replay: string): Repeat {
  return replay === '' ? { kind: 'hidden test' } : { kind: 'command', command: replay };
}

export function brokenClause({ clues }: FailureFacts): BrokenClause | undefined {
  return clues?.find((clue) => clue.kind === 'clause');
}

export function isStub({ property }: FailureFacts): boolean {
  return property === 'not implemented';
}

/** Code that is missing or does not load has no mistake to search for, so it always gets full help. */
export function isSymptomFirst(facts: FailureFacts): boolean {
  const hasRun = !isStub(facts) && facts.property !== 'does not load' && facts.cause?.kind !== 'missing export';
  return facts.help === 'symptom-first' && hasRun;
}
