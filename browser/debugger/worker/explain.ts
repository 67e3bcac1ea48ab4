import type { End, Explained } from '#cli/debug/messages';
import type { Course } from '#grader/catalogue/course';
import { recordOf } from '#grader/catalogue/properties';
import { isStoryAboveRaft } from '#grader/catalogue/story-level';
import { withExcerpt } from '#grader/output/excerpt';
import { PROJECT_ROOT } from '#grader/root';
import { failureClue } from '#grader/worker/failure-clue';
import { studentView } from '#grader/worker/student-view';
import { reportedPart } from '#harness/report/decisive-part';
import { failureView } from '#harness/report/failure-view';
import type { ReportEvent } from '#harness/report/report-data';
import { reportEvents } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import { explainRun } from '#harness/report/story/from-trace/explain-run';
import type { TraceEvent } from '#harness/trace/trace';

import type { SteppedRun } from './stepped-run';

type Placed<Event> = Event & { readonly step?: number };

interface Debugged {
  readonly course: Course;
  readonly test: { readonly id: string };
  /** The folders of the solution. */
  readonly solution?: readonly string[];
}

/** Tells the story of a run that has failed, from the same events as its report. */
export function explain(run: SteppedRun, end: End, { course, test, solution = [] }: Debugged): Explained {
  const { failure, scriptedFaults, faults } = run.result!;
  const trace: Placed<TraceEvent>[] = [];
  for (let step = 0; step <= run.step; step++) for (const event of run.traceOf(step)) trace.push({ ...event, step });
  const shown = studentView(failure!, { root: PROJECT_ROOT, solution, ...run.result });
  const isAboveRaft = isStoryAboveRaft(course.suiteOfTest(test.id), shown);
  // The selections keep all fields of an event, so each event still has its position in the run.
  const part = reportedPart(trace, failure!.operations, { isAboveRaft, subject: failure!.subject });
  const events = reportEvents(part.events);
  const { story, clues } = explainRun({
    ...end,
    topic: recordOf(end.property).topic,
    events,
    faults: [...scriptedFaults, ...faults].map((fault) => reportFault(fault, part.names)),
    illegalOperations: failure!.operations ?? [],
    subject: failure!.subject,
    anomaly: failure!.anomaly,
  });
  const placed: readonly Placed<ReportEvent>[] = events;
  const steps = story.steps.map(({ event, ...step }) => {
    // The verdict can come long after the last event that matters, so it is no position to go to.
    const position = event === undefined || event === events.length - 1 ? undefined : placed[event]!.step;
    return position === undefined ? step : { ...step, event: position };
  });
  const known = failureClue(shown);
  const withCode = (known === undefined ? clues : [known, ...clues]).map((clue) => solution.reduce(withExcerpt, clue));
  const view = failureView({
    ...end,
    help: course.help,
    title: end.property,
    story: { ...story, steps },
    clues: withCode,
  });
  return { kind: 'explained', view };
}
