/** Tells the failing run of a case. Unlike a report, the story has the turning point and the faults that matter. */
import { type Episode, endIndex, episodesIn } from '#harness/report/story/episodes';
import { explainRun } from '#harness/report/story/explain-run';
import type { FailedRun } from '#harness/report/story/failed-run';
import { clipped } from '#harness/report/story/sentences';
import { type Subject, capitalized, subjectIn } from '#harness/report/story/subject';
import { type ToldStory, tellStory } from '#harness/report/story/tell-story';
import { type Witness, findWitness } from '#harness/report/story/witness';
import { STEPS_MAX, type Story } from '#harness/story/story';

import { DETAILS_MAX } from './exam';
import { failedRun, isSelfContained } from './failed-run';
import type { Case } from './find-cases';
import { describeGivens, faultsDuring, hasState, isFault } from './givens';
import { type TurningPoint, deedsIn, describeDeeds, describeInput, isInput } from './turning-point';

export interface ToldFailure {
  readonly story: Story;
  /** The number of the step that is the turning point, from 1. */
  readonly turningStep: number | undefined;
  /** The givens of that step. See `Details.lines`. */
  readonly givens: readonly string[];
  /** Whether the story and the givens show everything that the failure depends on. */
  readonly isComplete: boolean;
}

/** The maximum number of earlier steps that only give context. */
export const CONTEXT_STEPS_MAX = 2;

/** The maximum number of characters of the effects in a step. */
const EFFECTS_MAX = 160;

/** Ends a step whose effects do not all fit. */
export const MORE_EFFECTS = ', among other things';

export function tellFailure(found: Case, point: TurningPoint | undefined): ToldFailure {
  const run = point?.failed.run ?? failedRun(found);
  const all = point?.failed.episodes ?? episodesIn(run.events);
  const subject = subjectIn(run);
  const witness = isSelfContained(run.message) ? lastCall(all) : findWitness(run, subject, all);
  const shown = withRequired(contextIn(witness, point), [...requiredIn(all, point), ...witness.episodes.slice(-1)]);
  // An anomaly of transactions has a story of its own, which consists of no episodes.
  if (shown === undefined || run.anomaly !== undefined || run.property === 'snapshot isolation')
    return { story: explainRun(run).story, turningStep: undefined, givens: [], isComplete: false };

  const { story, episodes } = tellEpisodes(run, subject, { ...witness, episodes: shown }, all);
  const givens = point === undefined ? [] : describeGivens(point.failed, point.passed);
  const turningStep = point && episodes.indexOf(point.failed.episode) + 1;
  // A report may tell another effect of that step than the one in which the two runs differ.
  const steps = story.steps.map((step, i) =>
    i + 1 === turningStep && !step.isBroken ? { ...step, say: tellTurn(point!) } : step,
  );
  // The records in a message are those before the last step, so an earlier step would lack its own.
  const lacksRecords = point !== undefined && point.distance > 0 && isSelfContained(run.message);
  return { story: { ...story, steps }, turningStep, givens, isComplete: givens.length <= DETAILS_MAX && !lacksRecords };
}

function tellTurn(point: TurningPoint): string {
  const input = capitalized(describeInput(point.failed.episode));
  return `${input}. The changed code ${describeDeeds(point, point.changed, point.real)}.`;
}

function lastCall(all: readonly Episode[]): Witness {
  const episodes = all.filter(({ cause }) => cause === 'call' || cause === 'request').slice(-1);
  return { episodes, culprit: episodes[0] };
}

/** If the givens have the state before the turning point, the story needs few steps before it. */
function contextIn({ episodes }: Witness, point: TurningPoint | undefined): readonly Episode[] {
  if (point === undefined || !hasState(point.failed)) return episodes;
  const earlier = episodes.filter((each) => endIndex(each) < endIndex(point.failed.episode));
  return episodes.slice(Math.max(0, earlier.length - CONTEXT_STEPS_MAX));
}

/** The turning point, and every fault that its givens do not account for. */
function requiredIn(episodes: readonly Episode[], point: TurningPoint | undefined): Episode[] {
  // A message that is lost after the last input has no effect any more.
  const last = episodes.findLastIndex(isInput);
  const all = episodes.filter(({ cause }, i) => cause !== 'loss' || i < last);
  if (point === undefined) return all.filter(isFault);
  const { failed } = point;
  const since = hasState(failed) ? all.slice(all.indexOf(failed.episode)) : all;
  const during = faultsDuring(failed);
  return [failed.episode, ...since.filter((each) => isFault(each) && !during.includes(each))];
}

/**
 * The required episodes and the last ones of `context` that fit, in the order in which they ended.
 * @returns `undefined` if the required ones do not fit into a story
 */
export function withRequired(context: readonly Episode[], required: readonly Episode[]): Episode[] | undefined {
  // The last step of a story is the verdict.
  const room = STEPS_MAX - 1;
  if (new Set(required).size > room) return undefined;
  const chosen = [...new Set([...required, ...context.toReversed()])].slice(0, room);
  return chosen.sort((left, right) => endIndex(left) - endIndex(right));
}

/** Like `tellStory`, but no input is cut, because the reader of a sheet cannot open the trace. */
export function tellEpisodes(run: FailedRun, subject: Subject, witness: Witness, all: readonly Episode[]): ToldStory {
  const { story, episodes } = tellStory(run, subject, witness, all);
  const steps = story.steps.map((step, i) => {
    const episode = episodes[i];
    const isCut = episode !== undefined && isInput(episode) && step.say.includes('…');
    return isCut ? { ...step, say: tellWhole(episode) } : step;
  });
  return { story: { ...story, steps }, episodes };
}

function tellWhole(episode: Episode): string {
  const effects = [...new Set([...deedsIn(episode).values()].flat())];
  // A quotation that is cut would lack its closing backtick.
  const fitting = effects.filter((_, i) => effects.slice(0, i + 1).join(' and ').length <= EFFECTS_MAX);
  const told = fitting.length > 0 ? fitting : effects.slice(0, 1).map((each) => `${clipped(each, EFFECTS_MAX)}\``);
  const rest = told.length < effects.length ? MORE_EFFECTS : '';
  const input = capitalized(describeInput(episode));
  return told.length === 0 ? `${input}.` : `${input}. The code ${told.join(' and ')}${rest}.`;
}
