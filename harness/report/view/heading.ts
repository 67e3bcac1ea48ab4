/** The title of a failure, and the notices below it. */
import type { CauseKind, Diagnosis } from '#harness/verdict/cause';
import { withDocsCommands } from '#harness/report/what-to-read';
import { PADDING } from '#harness/scenario/padding';
import { type CourseRule, describeCourseRule, isCourseRule } from '#harness/verdict/course-rules';

import { type FailureFacts, brokenClause, isStub, isSymptomFirst } from './facts';

export interface Heading {
  /** Whether the test has only called a stub. That is work to do, and no mistake. */
  readonly isStub: boolean;
  readonly title: string;
  /** Whether the values come from a smaller run than that of the seed. */
  readonly isShrunk: boolean;
  readonly notices: readonly string[];
}

export function chooseHeading(facts: FailureFacts): Heading {
  return {
    isStub: isStub(facts),
    title: titleOfCause(facts) ?? facts.case ?? facts.headline ?? facts.title,
    isShrunk: facts.isShrunk === true,
    notices: [...earlierTestNotice(facts), ...settingsNotice(facts), ...sizeNotice(facts), ...courseRuleNotices(facts)],
  };
}

const ENDLESS = new Map<CauseKind, string>([
  ['endless loop', 'The code runs in a very slow or endless loop'],
  ['endless messages', 'The nodes send too many messages'],
  ['endless run', 'The run does not finish within its limits'],
]);

export function isEndless({ cause }: Pick<Diagnosis, 'cause'>): boolean {
  return cause !== undefined && ENDLESS.has(cause.kind);
}

/** If the code is missing or does not terminate, the test's own title would be misleading. */
function titleOfCause({ cause, property }: FailureFacts): string | undefined {
  if (property === 'does not load') return 'The code does not load';
  if (cause?.kind === 'missing export') return `The solution does not export ${cause.name}`;
  if (cause?.kind === 'endless wait') return 'The code waits for something that never happens';
  // A loop that has reached a limit of the run has waited for many events, and each of them may be fast.
  if (cause?.kind === 'endless loop' && property === 'liveness') return 'The code does too much work';
  return cause && ENDLESS.get(cause.kind);
}

function earlierTestNotice(facts: FailureFacts): string[] {
  const { earlier } = facts;
  if (earlier === undefined) return [];
  const [part, name] = earlier.testId.split('/');
  const clause = isSymptomFirst(facts) ? undefined : brokenClause(facts);
  return [
    clause === undefined
      ? `This run uses your ${part}, which fails its own test ${name}. Correct that first.`
      : `${clause.place.function} makes the same mistake in ${earlier.testId}.`,
  ];
}

function sizeNotice({ threshold }: FailureFacts): string[] {
  if (threshold === undefined) return [];
  const { name, passesWith, failsWith } = threshold;
  return [`The size matters: this case passes with ${passesWith} ${name}, and fails with ${failsWith}.`];
}

function settingsNotice({ settings = [], threshold }: FailureFacts): string[] {
  const shown = settings.filter(({ name }) => threshold === undefined || name !== PADDING.name);
  const named = shown.map(({ name, meaning, value, default: usual }) => {
    const change = typeof value === 'boolean' ? value : `${value} instead of ${usual}`;
    return `${name} (${meaning}) is ${change}`;
  });
  return named.length === 0 ? [] : [`In this run, ${named.join(', and ')}.`];
}

/**
 * Each notice says whose rule it is, because the failure may have another cause than the call. The rule of a withheld
 * clause is shown too, because a student cannot find it by debugging.
 */
function courseRuleNotices(facts: FailureFacts): string[] {
  const describe = (rule: CourseRule): string => describeCourseRule(rule, facts.nameOfPage ?? withDocsCommands);
  const ofCheck = facts.cause?.kind === 'course rule' ? facts.cause.name : undefined;
  const notices = isCourseRule(ofCheck) ? [`The failed check is about ${describe(ofCheck)}`] : [];
  const clause = brokenClause(facts);
  if (isCourseRule(clause?.courseRule) && clause.courseRule !== ofCheck) {
    const call = isSymptomFirst(facts) ? 'A call in this run' : `The call of ${clause.place.function}`;
    notices.push(`${call} breaks ${describe(clause.courseRule)}`);
  }
  return notices;
}
