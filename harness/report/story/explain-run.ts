import type { FailureReport } from '#harness/report/report-data';

import { anomalyStory } from './anomaly-story';
import { causalStory, hasLabNodes } from './causal/causal-story';
import { episodesIn } from './episodes';
import { findFact } from './fact';
import type { FailedRun } from './failed-run';
import { heldWaitStep } from './held-wait-step';
import { subjectIn } from './subject';
import { tellStory } from './tell-story';
import { findWitness } from './witness';

/** Derives the story of a failure from its run, and the fact to show with it, if there is one. */
export function explainRun(run: FailedRun): Required<Pick<FailureReport, 'story' | 'clues'>> {
  if (run.anomaly !== undefined) return { story: anomalyStory(run.anomaly, heldWaitStep(run)), clues: [] };
  if (hasLabNodes(run)) return causalStory(run);
  const subject = subjectIn(run);
  const all = episodesIn(run.events);
  const { story, episodes } = tellStory(run, subject, findWitness(run, subject, all), all);
  const fact = findFact(run, subject, episodes);
  const { comparison } = subject;
  return { story: { ...story, ...(comparison && { comparison }) }, clues: fact === undefined ? [] : [fact] };
}
