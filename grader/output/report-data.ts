import type { GradedTest } from '#grader/catalogue/graded-test';
import type * as PageTestsFile from '#grader/catalogue/page-tests';
import { recordOf } from '#grader/catalogue/properties';
import { firstHint, offersHints } from '#grader/next/first-hint';
import { withExcerpt } from '#grader/output/excerpt';
import { pagePaths } from '#grader/output/page-path';
import { failedClause } from '#grader/run/collect';
import { docsOf } from '#grader/run/explain/docs-of';
import { optional } from '#grader/run/explain/omissions';
import {
  type GradedCode,
  type ReplayedRun,
  debugCommand,
  hintCommand,
  replayCommand,
} from '#grader/run/explain/replay-command';
import { whereInTest } from '#grader/run/explain/shown-place';
import type { TestRun } from '#grader/run/test-run';
import type { ExplainedFailure } from '#grader/worker/task';
import type { FailureReport } from '#harness/report/report-data';
import { actorsOf, reportEvents, withoutIdle } from '#harness/report/report-events';
import { reportFaults } from '#harness/report/report-fault';
import type { Clue } from '#harness/report/story/clue';
import { type ExplainedRun, explainRun } from '#harness/report/story/from-trace/explain-run';
import type { Story } from '#harness/report/story/story';
import { changedSettings } from '#harness/scenario/settings';

/**
 * Builds the data that the report of a failure shows.
 * @param replayed how the report's commands name the run; `undefined` for a report without such commands
 */
export function reportData(
  run: TestRun,
  explained: ExplainedFailure,
  replayed: ReplayedRun | undefined,
  code: GradedCode,
): FailureReport {
  const { test, smallestFailure } = run;
  const { course } = code;
  const { seed: shownSeed, verdict, property, message, faults, description, operations, anomaly } = explained;
  const { events: part, isScripted, leftOut, names } = explained.part;
  const events = isScripted ? withoutIdle(reportEvents(part)) : reportEvents(part);
  const { topic, headline } = recordOf(property);
  const replay = replayed === undefined ? '' : replayCommand(replayed, code);
  const docs = docsOf(test, property, course, explained.cause, run.checkedCalls?.clues[0]);
  const report = {
    title: test.title,
    headline: verdict === 'violation' ? headline : undefined,
    ...whereInTest(test, explained, code),
    testId: test.id,
    seed: smallestFailure!.seed,
    shownSeed,
    isShrunk: explained.isShrunk,
    isScripted: test.kind === 'simulated' && test.method === 'scripted',
    verdict,
    property,
    message,
    cause: explained.cause,
    stack: explained.stack,
    references: [explained.subject?.references, test.references].filter(Boolean).join('; '),
    // Only the author's page gets another name here. The report makes a command or a link of any other path.
    docs: pagePaths(docs, course, { isInstalled: false }),
    replay,
    // The debugger can show only simulated stores, and only in the tests that a page can load.
    debug:
      isScripted || part.at(-1)!.at === 0 || replay === '' || !loadsInPage(test)
        ? undefined
        : debugCommand(replayed!, code),
    // For a transaction anomaly, use steps: the transactions take only a few milliseconds, so a time axis would squeeze
    // them together.
    axis: isScripted || anomaly !== undefined ? 'step' : 'time',
    leftOut,
    settings: changedSettings(test, explained.variation.settings, explained.variation.sizes),
    threshold: explained.threshold,
    // Faults and the history exist only for simulated stores, not in a scripted test.
    faults: isScripted ? [] : reportFaults(faults, events, names),
    decidedFaults: explained.decidedFaults,
    illegalOperations: operations ?? [],
    anomaly,
    history: isScripted && leftOut > 0 ? '' : description,
    printed: explained.printed,
  } satisfies Omit<FailureReport, 'story' | 'events' | 'actors'>;
  const { story, clues, clauseStep } =
    optional('story', () => explainRun({ ...report, topic, subject: explained.subject, events })) ??
    withoutStory(message);
  const when = clauseStep === undefined ? {} : { step: clauseStep };
  const failure = {
    ...explained,
    docs,
    rule: property,
    clause: failedClause(run),
    earlierTest: run.earlierTest,
  };
  return {
    ...report,
    actors: actorsOf(events),
    ...(course.help === 'full' ? { events, story } : { help: course.help, ...withoutClauseNote(events, story) }),
    earlier: earlierTest(run, code),
    hintCommands: optional('hints', () => offersHints({ id: test.id, verdict, failure }, course))
      ? { first: hintCommand(test.id, code, { more: false }), next: hintCommand(test.id, code) }
      : undefined,
    hint: optional('hints', () => firstHint({ id: test.id, verdict, failure }, course)),
    clues: allClues(run, explained.clue === undefined ? clues : [explained.clue], code.solution.folder).map((clue) =>
      clue.kind === 'clause' ? { ...clue, ...when } : clue,
    ),
  };
}

/** A report needs at least one step, so the message takes the place of the story. */
function withoutStory(message: string): ExplainedRun {
  return { story: { actors: [], steps: [{ say: message }] }, clues: [] };
}

/** The note would name the wrong call in the table of events. The story refers to events by their indexes. */
function withoutClauseNote(events: FailureReport['events'], story: Story): Pick<FailureReport, 'events' | 'story'> {
  const note = events.findIndex(({ kind }) => kind === 'clause');
  if (note < 0) return { events, story };
  const steps = story.steps.map((step) =>
    step.event !== undefined && step.event >= note ? { ...step, event: step.event - 1 } : step,
  );
  return { events: events.toSpliced(note, 1), story: { ...story, steps } };
}

function loadsInPage(test: GradedTest): boolean {
  if (test.origin === undefined) return true;
  // Loaded only when it is needed, so that a grade without extra tests starts fast.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return (require('#grader/catalogue/page-tests') as typeof PageTestsFile).pageTest(test)!.missingModule === undefined;
}

/**
 * The broken clause, the facts and the guess, each with its lines of the source.
 * @param facts the lines that the failure itself names
 */
function allClues({ explanation, guess }: TestRun, facts: readonly Clue[], folder: string): readonly Clue[] {
  const [clause, effect] = explanation!.checked.clues.map((clue) => withExcerpt(clue, folder));
  return [
    ...(clause?.kind === 'clause' ? [{ ...clause, ...(effect?.kind === 'fact' && { effect }) }] : []),
    ...[...facts, ...(guess === undefined ? [] : [guess])].map((clue) => withExcerpt(clue, folder)),
  ];
}

function earlierTest(run: TestRun, code: GradedCode): FailureReport['earlier'] {
  const { earlierTest: testId } = run;
  if (testId === undefined) return undefined;
  return { testId, command: replayCommand({ kind: 'test', testId }, code) };
}
