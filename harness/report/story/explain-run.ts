import type { FailureReport } from '#harness/report/report-data';
import type { Place } from '#harness/story/clue';

import { anomalyStory, listedStory } from './anomaly-story';
import { episodesIn } from './episodes';
import { findFact } from './fact';
import type { FailedRun } from './failed-run';
import { heldWaitStep } from './held-wait-step';
import { subjectIn } from './subject';
import { tellStory } from './tell-story';
import { findWitness } from './witness';

/**
 * Derives the story of a failure from its run, and the fact to show with it, if there is one.
 * @param recorded may have `change` notes. A report does not list them
 * @param lead a suspicious function. If it has done something in the story, that is the fact
 * @returns also the events without those notes, which `Step.event` refers to
 */
export function explainRun(
  recorded: FailedRun,
  lead?: Place,
): Required<Pick<FailureReport, 'story' | 'clues' | 'events'>> {
  const events = recorded.events.filter(({ kind }) => kind !== 'change');
  const run = { ...recorded, events };
  if (run.anomaly !== undefined) return { story: anomalyStory(run.anomaly, heldWaitStep(run)), clues: [], events };
  if (run.property === 'snapshot isolation') return { story: listedStory(run.message), clues: [], events };
  const subject = subjectIn(run);
  const all = episodesIn(recorded.events);
  const { story, episodes } = tellStory(run, subject, findWitness(run, subject, all), all);
  const fact = findFact(run, subject, episodes, all, lead);
  return { story, clues: fact === undefined ? [] : [fact], events };
}
