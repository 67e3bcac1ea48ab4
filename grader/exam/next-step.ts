/** The story of "What happens next?": the run up to the input of a turning point, and the givens of that step. */
import { type Episode, endIndex, eventsOfKind, inputText } from '#harness/report/story/episodes';
import { capitalized, subjectIn } from '#harness/report/story/subject';
import { findWitness } from '#harness/report/story/witness';
import { SENTENCE_MAX, type Story } from '#harness/story/story';
import { LITERAL } from '#harness/report/story/wrong-answer';

import { DETAILS_MAX } from './exam';
import { RECORDS, isSelfContained } from './failed-run';
import { describeGivens, fakeResults, hasState, isFault, stateBefore } from './givens';
import type { Mutation } from './mutations';
import { CONTEXT_STEPS_MAX, tellEpisodes, withRequired } from './tell-failure';
import { type TurningPoint, code, describeDeeds, describeInput, isInput, isRound } from './turning-point';

export interface NextStep {
  /** Its last step is the input, without its effects. */
  readonly story: Story;
  /** See `Details.lines`. */
  readonly state: readonly string[];
}

/** @returns `undefined` if a sheet cannot show everything that decides the step */
export function nextStep(point: TurningPoint, mutation: Mutation): NextStep | undefined {
  const { episode, episodes } = point.passed;
  const start = episode.events[0]!.index;
  const events = point.passed.run.events.slice(0, start + 1);
  const run = { ...point.passed.run, events, verdict: 'violation' as const, illegalOperations: [], anomaly: undefined };
  const subject = subjectIn(run);
  const ended = episodes.filter((each) => endIndex(each) < start);
  const isListed = point.distance === 0 && isSelfContained(run.message);
  const isGiven = isListed || hasState(point.passed);
  const related = isGiven ? [] : findWitness(run, subject, [...ended, episode]).episodes;
  const context = related.filter((each) => each !== episode).slice(-CONTEXT_STEPS_MAX);
  const required = isGiven ? [] : ended.filter((each) => mayDecide(each, point));
  const last = { ...episode, events: episode.events.slice(0, 1), changes: new Map() };
  const shown = withRequired(context, [...required, last]);
  if (shown === undefined || hasHiddenInput(point) || needsSettings(point, mutation)) return undefined;
  // If the states differ, the changed line has run earlier, and is not what decides this step.
  if (String([...stateBefore(point.passed)]) !== String([...stateBefore(point.failed)])) return undefined;

  // Without a culprit, no step is told as a wrong answer.
  const { actors, steps } = tellEpisodes(run, subject, { episodes: shown, culprit: undefined }, [...ended, last]).story;
  const told = steps.slice(0, -1);
  const { say, listed } = tellInput(episode, told.at(-1)!.say);
  // The message describes the moment of the failure. Its prose hints at the answer, so the state replaces it.
  const described =
    point.distance === 0 ? [...(isGiven ? [] : situationIn(run.message)), ...recordsIn(run.message)] : [];
  const news = described.filter((line) => !inputText(episode).includes(line.replace(/\.$/, '')));
  const state = [...news, ...describeGivens(point.passed, point.failed), ...listed];
  if (state.length > DETAILS_MAX) return undefined;
  return { story: { actors, steps: told.with(-1, { ...told.at(-1)!, say }) }, state };
}

/** Whether an earlier episode can decide the step: it is a fault, or changes one of its keys or the store. */
function mayDecide(earlier: Episode, point: TurningPoint): boolean {
  if (isFault(earlier)) return true;
  const written = eventsOfKind(earlier, 'write').map(({ data }) => data.operations);
  if (written.length === 0) return isInput(earlier) && literalsIn(inputText(earlier)).length === 0;
  const asked = literalsIn([inputText(point.passed.episode), ...point.real, ...point.changed].join(' '));
  return literalsIn(written.join(' ')).some((literal) => asked.includes(literal));
}

export function literalsIn(text: string): readonly string[] {
  return text.match(LITERAL) ?? [];
}

/** Whether the step depends on something that the trace does not have, such as the content of entries. */
function hasHiddenInput(point: TurningPoint): boolean {
  const { passed, failed, aspect, real, changed } = point;
  const input = inputText(passed.episode);
  // The trace may have only the name of a request. And a request that is still in flight can write in
  // the step of a later call.
  if (/^\w+$/.test(input) && (passed.episode.cause === 'request' || aspect === 'write')) return true;
  // Which timers a tick ends depends on the settings.
  if (input === 'tick') return true;
  if (!isRound(passed.episode)) return false;
  // Indexes and terms decide the answers to proposals. But the notes do not say which entry `checkApply` refuses.
  const difference = [describeDeeds(point, real, changed), describeDeeds(point, changed, real)].join();
  return /\b(?:calls?|sends?) `/.test(difference) || [passed, failed].some((step) => fakeResults(step).length > 0);
}

/** Whether the step depends on the settings or the members of a Raft node. The state lists only a leader's members. */
function needsSettings({ passed, failed }: TurningPoint, { change, function: inside }: Mutation): boolean {
  const state = stateBefore(passed);
  const role = state.get('role');
  if (role === undefined) return false;
  if (/\b(?:max[A-Z]\w*|\w+Ticks|checkQuorum|preVote)\b/.test(change.before)) return true;
  const roles = [role, passed.episode.changes.get('role'), failed.episode.changes.get('role')];
  const countsVotes = roles.some((each) => each?.endsWith('candidate'));
  return role !== 'leader' && (countsVotes || /\bmembers\b/.test(inside.node.getText()));
}

/**
 * The sentence of the last step. An input that is too long for it is listed below the story.
 * @param told the sentence that the story has for it
 */
function tellInput(episode: Episode, told: string): { say: string; listed: string[] } {
  const input = describeInput(episode);
  if (input.length >= SENTENCE_MAX || inputText(episode).includes('\n')) {
    const [, name, rest] = /^(\w*):?(?: of)? ?(.*)$/s.exec(inputText(episode))!;
    const listed = ['The input:', ...rest!.split('\n').map((line) => `  ${line}`)];
    return { say: `The test calls ${code(name!)} with the input that is listed here.`, listed };
  }
  // The story may leave out the column family of all its requests.
  const say = episode.cause === 'request' ? told.replace(/, and waits\.$/, '.') : `${capitalized(input)}.`;
  return { say, listed: [] };
}

/** Words that give the reason for the right answer, and words that tell what the changed code did. */
const REASON = /\b(?:because|which|must|should|[Ss]o)\b/;
const RESULT = /\b(?:return(?:s|ed)|answered|thr[eo]ws?|got|gave|sent|became|wrote|accepted|refused|failed)\b/;

/** What a failure's message says before it judges. */
function situationIn(message: string): string[] {
  const [before = ''] = message.split(/\b(?:[Ee]xpected|The response is|[Ff]ound)\b/, 1);
  const isNeutral = before !== message && /^[A-Z]/.test(before) && !REASON.test(before) && !RESULT.test(before);
  const situation = isNeutral ? before.replace(/[:,]\s*$/, '.').split('\n') : [];
  return situation.map((line) => line.trimEnd()).filter((line) => line !== '');
}

/** The list of the records on the disk that a failure's message has. */
function recordsIn(message: string): string[] {
  const lines = message.split('\n');
  const first = lines.findIndex((line) => RECORDS.test(line));
  if (first < 0) return [];
  const end = lines.findIndex((line, i) => i > first && !line.startsWith(' '));
  const title = RECORDS.exec(lines[first]!)![1]!
    .replace(/^Before, the region had/, 'The region has')
    .replace(' of these keys', ', for these keys');
  return [title, ...lines.slice(first + 1, end < 0 ? undefined : end)];
}
