import type { FailureReport } from '#harness/report/report-data';
import type { Place } from '#harness/story/clue';

import { anomalyStory, listedStory } from './anomaly-story';
import { episodesIn } from './episodes';
import { findFact } from './fact';
import type { FailedRun } from './failed-run';
import { subjectIn } from './subject';
import { tellStory } from './tell-story';
import { findWitness } from './witness';

/**
 * Derives the story of a failure from its run, and the fact to show with it, if there is one.
 * @param recorded may have `change` notes. A report does not list them, so `Step.event` does not count them
 * @param lead a suspicious function. If it has done something in the story, that is the fact
 */
export function explainRun(recorded: FailedRun, lead?: Place): Required<Pick<FailureReport, 'story' | 'clues'>> {
  const run = { ...recorded, events: recorded.events.filter(({ kind }) => kind !== 'change') };
  if (run.anomaly !== undefined) return { story: anomalyStory(run.anomaly), clues: [] };
  if (run.property === 'snapshot isolation') return { story: listedStory(run.message), clues: [] };
  const subject = subjectIn(run);
  const all = episodesIn(recorded.events);
  const { story, episodes } = tellStory(run, subject, findWitness(run, subject, all), all);
  const fact = findFact(run, subject, episodes, all, lead);
  return { story, clues: fact === undefined ? [] : [fact] };
}
