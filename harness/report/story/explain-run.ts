import type { Story } from '#harness/story/story';

import { anomalyStory } from './anomaly-story';
import { episodesIn } from './episodes';
import type { FailedRun } from './failed-run';
import { subjectIn } from './subject';
import { tellStory } from './tell-story';
import { findWitness } from './witness';

/** Derives the story of a failure from its run. */
export function explainRun(run: FailedRun): { readonly story: Story } {
  if (run.anomaly !== undefined) return { story: anomalyStory(run.anomaly) };
  const subject = subjectIn(run);
  const episodes = episodesIn(run.events);
  const { story } = tellStory(run, subject, findWitness(run, subject, episodes), episodes);
  return { story };
}
