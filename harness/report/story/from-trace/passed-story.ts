/**
 * Tells a run that passed. It has no violation from which to search backwards, so we choose a moment at which the
 * solution visibly did its job, and tell how it came about.
 */
import { failingPart } from '#harness/report/failing-part';
import { reportEvents, withoutIdle } from '#harness/report/report-events';
import { STEPS_MAX, type Story } from '#harness/report/story/story';
import type { PlainValue } from '#harness/trace/facts';
import type { TraceEvent } from '#harness/trace/trace';

import { findEvidence } from './evidence';
import { reactionsIn } from './grouping';
import { type Reaction, callerOf, endIndex, eventsOfKind, isElection, requestIn } from './reactions';
import { type FailedRun, subjectIn } from './subject';
import { tellStory } from './tell-story';

/** @returns `undefined` if the run has nothing to show, because the test only called functions that leave no trace */
export function passedStory(trace: readonly TraceEvent[]): Story | undefined {
  const part = failingPart(trace);
  const events = part.isScripted ? withoutIdle(reportEvents(part.events)) : reportEvents(part.events);
  const reactions = reactionsIn(events);
  const read = chooseRead(reactions);
  const moment = read?.at(-1) ?? reactions.findLast(isElection) ?? reactions.at(-1);
  if (moment === undefined) return undefined;
  const run: FailedRun = {
    verdict: 'violation',
    // Property, topic and subject only select the key and the fields of the state that the steps show.
    ...(moment.changes.has('role')
      ? { property: 'election safety', topic: 'election' }
      : { property: 'read', topic: 'written' }),
    subject: { actors: [callerOf(moment)], key: requestIn(moment).keys?.[0] },
    message: '',
    events: events.slice(0, endIndex(moment) + 1),
    faults: [],
    illegalOperations: [],
    anomaly: undefined,
  };
  const subject = subjectIn(run);
  const past = reactionsIn(run.events);
  const evidence = read === undefined ? findEvidence(run, subject, past, STEPS_MAX) : { told: read };
  const { story } = tellStory(run, subject, evidence, past);
  // The last step would state the violation.
  const steps = story.steps.slice(0, -1);
  return steps.length === 0 ? undefined : { ...story, steps };
}

/** A write and a later read of its value. It prefers a pair with a crash in between, which it then includes. */
function chooseRead(reactions: readonly Reaction[]): readonly Reaction[] | undefined {
  const writers = new Map<PlainValue, Reaction>();
  let first: readonly Reaction[] | undefined;
  let crash: Reaction | undefined;
  for (const reaction of reactions) {
    if (reaction.cause === 'crash') crash = reaction;
    const answer = reaction.end?.data;
    if (answer?.outcome !== 'answered') continue;
    const writer = answer.value === undefined ? undefined : writers.get(answer.value);
    for (const value of writtenValues(reaction)) writers.set(value, reaction);
    if (writer === undefined || endIndex(writer) > reaction.events[0]!.index) continue;
    if (crash !== undefined && crash.events[0]!.index > endIndex(writer)) return [writer, crash, reaction];
    first ??= [writer, reaction];
  }
  return first;
}

/** The values that a request names, or writes to a disk. */
function writtenValues(request: Reaction): readonly PlainValue[] {
  const operations = eventsOfKind(request, 'write').flatMap(({ data }) => data.batch ?? []);
  return [requestIn(request), ...operations].flatMap(({ values = [] }) => values);
}
