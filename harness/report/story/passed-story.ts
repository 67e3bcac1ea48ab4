/**
 * Tells a run that passed. It has no violation from which to search backwards, so we choose a moment at which the
 * solution visibly did its job, and tell how it came about.
 */
import { failingPart } from '#harness/report/failing-part';
import { reportEvents, withoutIdle } from '#harness/report/report-events';
import type { Story } from '#harness/story/story';
import type { TraceEvent } from '#harness/trace/trace';
import type { PlainValue } from '#harness/trace/facts';

import { type Episode, answerIn, endIndex, episodesIn, eventsOfKind, requestIn } from './episodes';
import type { FailedRun } from './failed-run';
import { subjectIn } from './subject';
import { tellStory } from './tell-story';
import { findWitness } from './witness';

/** @returns `undefined` if the run has nothing to show, because the test only called functions that leave no trace */
export function passedStory(trace: readonly TraceEvent[]): Story | undefined {
  const part = failingPart(trace);
  const events = part.isScripted ? withoutIdle(reportEvents(part.events)) : reportEvents(part.events);
  const episodes = episodesIn(events);
  const read = chooseRead(episodes);
  const moment =
    read?.at(-1) ?? episodes.findLast(({ changes }) => changes.get('role') === 'leader') ?? episodes.at(-1);
  if (moment === undefined) return undefined;
  const run: FailedRun = {
    verdict: 'violation',
    // Property, topic and subject only select the key and the fields of the state that the steps show.
    ...(moment.changes.has('role')
      ? { property: 'election safety', topic: 'election' }
      : { property: 'durability', topic: 'written' }),
    subject: { actors: [moment.actor], key: requestIn(moment).keys?.[0] },
    message: '',
    events: events.slice(0, endIndex(moment) + 1),
    faults: [],
    illegalOperations: [],
    anomaly: undefined,
  };
  const subject = subjectIn(run);
  const past = read === undefined ? episodesIn(run.events) : episodes;
  const witness = read === undefined ? findWitness(run, subject, past) : { episodes: read, culprit: moment };
  const { story } = tellStory(run, subject, witness, past);
  // The last step would state the violation.
  const steps = story.steps.slice(0, -1);
  return steps.length === 0 ? undefined : { ...story, steps };
}

/** A write and a later read of its value. It prefers a pair with a crash in between, which it then includes. */
function chooseRead(episodes: readonly Episode[]): readonly Episode[] | undefined {
  const writers = new Map<PlainValue | undefined, Episode>();
  let first: readonly Episode[] | undefined;
  let crash: Episode | undefined;
  for (const episode of episodes) {
    if (episode.cause === 'crash') crash = episode;
    const answer = answerIn(episode);
    if (answer?.outcome !== 'answered') continue;
    const writer = writers.get(answer.value);
    for (const value of writtenValues(episode)) writers.set(value, episode);
    if (writer === undefined || endIndex(writer) > episode.events[0]!.index) continue;
    if (crash !== undefined && crash.events[0]!.index > endIndex(writer)) return [writer, crash, episode];
    first ??= [writer, episode];
  }
  return first;
}

/** The values that a request names, or writes to a disk. */
function writtenValues(request: Episode): readonly PlainValue[] {
  const operations = eventsOfKind(request, 'write').flatMap(({ data }) => data.batch ?? []);
  return [requestIn(request), ...operations].flatMap(({ values = [] }) => values);
}
