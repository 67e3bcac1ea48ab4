/**
 * Finds the **turning point** of a case: the first step in which the unchanged and the changed code get the same input,
 * and visibly do something else.
 */
import type { Conduct } from '#grader/catalogue/property-record';
import { failingPart } from '#harness/report/failing-part';
import { type Episode, answerIn, callIn, episodesIn, eventsOfKind, inputText } from '#harness/report/story/episodes';
import type { FailedRun } from '#harness/report/story/failed-run';
import type { TraceEvent } from '#harness/trace/trace';
import { type ResultNote, messageDetail } from '#harness/trace/facts';

import { failedRun } from './failed-run';
import type { Case } from './find-cases';

/** One episode of a run. */
export interface RunStep {
  /** It has the property and the message of the failure, even if it passes. */
  readonly run: FailedRun;
  /** All episodes of `run`. */
  readonly episodes: readonly Episode[];
  readonly episode: Episode;
}

export interface TurningPoint {
  /** The step in the run of the unchanged code, and in that of the changed code. */
  readonly passed: RunStep;
  readonly failed: RunStep;
  /** `answer`, `messages`, `write`, or a field of the state. */
  readonly aspect: string;
  /** What the code does in this aspect, as predicates: ``returns `true` ``. */
  readonly real: readonly string[];
  readonly changed: readonly string[];
  /** The number of calls, requests and messages between the turning point and the failure. */
  readonly distance: number;
}

/** The fields of a node's state that the lessons name. How a solution sets the others is its own choice. */
export const FIELDS: ReadonlyMap<string, string> = new Map(
  Object.entries({ role: 'role', term: 'term', vote: 'vote', commit: 'commit index', log: 'log', members: 'members' }),
);

/** The note of a fake Raft node that gives the solution its input. */
export const READY_NOTE = /^raft\.ready returns /;

const END_NOTE = /^\w+ (?:returns|completes)$/;

export function findTurningPoint(found: Case): TurningPoint | undefined {
  const withEpisodes = (trace: readonly TraceEvent[]): Omit<RunStep, 'episode'> => {
    const run = failedRun(found, failingPart(trace));
    return { run, episodes: episodesIn(run.events) };
  };
  const passed = withEpisodes(withSubjectsOf(found.traces.failed, found.traces.passed));
  const failed = withEpisodes(found.traces.failed);
  const [real, changed] = [passed.episodes.filter(isInput), failed.episodes.filter(isInput)];
  for (const [i, other] of changed.entries()) {
    const episode = real[i];
    if (episode?.actor !== other.actor || inputText(episode) !== inputText(other)) return undefined;
    const [deeds, otherDeeds] = [deedsIn(episode), deedsIn(other)];
    const aspect = [...deeds.keys()].find((name) => deeds.get(name)!.join() !== otherDeeds.get(name)!.join());
    if (aspect === undefined) continue;
    const distance = changed.length - 1 - i;
    // A test checks the batch of a peer before it writes it, so the failure itself can be why a write is missing.
    if (distance === 0 && aspect === 'write' && isFakePeer(other) && otherDeeds.get(aspect)!.length === 0)
      return undefined;
    const steps = { passed: { ...passed, episode }, failed: { ...failed, episode: other } };
    return { ...steps, aspect, real: deeds.get(aspect)!, changed: otherDeeds.get(aspect)!, distance };
  }
  return undefined;
}

/** A run that passes continues with further nodes or stores. This ends it before those that the other run lacks. */
function withSubjectsOf(failed: readonly TraceEvent[], passed: readonly TraceEvent[]): readonly TraceEvent[] {
  const isSubject = ({ kind }: TraceEvent): boolean => kind === 'subject';
  const next = passed.filter(isSubject)[failed.filter(isSubject).length];
  return next === undefined ? passed : passed.slice(0, passed.indexOf(next));
}

export function isInput({ cause }: Episode): boolean {
  return cause === 'call' || cause === 'request' || cause === 'delivery';
}

/** Whether an episode is a round of readies. It can answer several commands. */
export function isRound(episode: Episode): boolean {
  return inputText(episode) === 'handleReadies';
}

/** What the solution does in an episode, by aspect. The aspects that are easier to ask about come first. */
export function deedsIn(episode: Episode): ReadonlyMap<string, readonly string[]> {
  const isRequest = episode.cause === 'request';
  const answer = answerIn(episode);
  const answers = isRequest ? (answer ? [`answers ${code(answer.result ?? '')}`] : []) : answersIn(episode);
  const sent = isRequest ? [] : eventsOfKind(episode, 'send', 'attempt').map(({ data }) => data.summary ?? '');
  const written = eventsOfKind(episode, 'write').flatMap(({ data }) => (data.operations ?? '').split('; '));
  const changes = isFakePeer(episode) ? undefined : episode.changes;
  return new Map([
    ['answer', answers],
    ...[...FIELDS].map(([field, name]): [string, string[]] => {
      const value = changes?.get(field);
      return [
        field,
        value === undefined ? [] : [value === '' ? `clears its ${name}` : `sets its ${name} to ${code(value)}`],
      ];
    }),
    ['messages', sent.map((message) => `sends ${code(message)}`)],
    ['write', written.map((operation) => `writes ${code(operation)}`)],
  ]);
}

/** The notes of a call, as predicates. A note that is no predicate is a call that the solution makes. */
function answersIn(episode: Episode): string[] {
  const notes = eventsOfKind(episode, 'result')
    .map(({ data }) => ({ data, text: data.what }))
    .filter(({ text }) => !READY_NOTE.test(text) && !/RunFailed|^raft\.advance/.test(text));
  const answers = notes
    .filter(({ text }) => !END_NOTE.test(text))
    .flatMap(({ data }) => (data.answer === undefined ? predicates(data) : describeAnswer(data, episode)));
  // A proposal of a peer that throws leaves no note.
  const hasThrown = isFakePeer(episode) && inputText(episode).startsWith('propose') && notes.length === 0;
  return hasThrown ? ['throws an error'] : answers;
}

function predicates({ what: note, content }: ResultNote): string[] {
  const [, verb, object] = /^(returns|throws|sends|adds to the batch):? (.+)$/s.exec(note) ?? [];
  if (verb === undefined) return [`calls ${code(note.replace(/ (?:returns|throws|is called).*/, ''))}`];
  const items = verb === 'adds to the batch' ? object!.split('; ') : [content ?? object!];
  return items.map((item) => `${verb} ${code(item)}`);
}

function describeAnswer({ name: command, answer, error }: ResultNote, episode: Episode): string {
  // Only a round can answer several commands, so only a round needs the test's name for a command.
  const receiver = isRound(episode)
    ? String(command).replace(/^[A-Z]/, (letter) => letter.toLowerCase())
    : 'the command';
  if (answer === 'error') return `answers ${receiver} with the error ${code(String(error))}`;
  return `answers ${receiver} with ${answer === 'done' ? 'success' : code('outcomeUnknown')}`;
}

/** The words with which traces describe an error, a rejection, or a node that steps down. */
const REFUSAL =
  /^throws|with the error|`(?:error|regionError|abort|locked|write conflict)\b| is locked by |rejected|`follower`/;

export function conductsAt({ real, changed }: TurningPoint): readonly [real: Conduct, changed: Conduct] {
  const outcome = (deed: string): string => deed.replace(/, because [^`]*/, '');
  const conduct = (deeds: readonly string[], others: readonly string[]): Conduct => {
    const own = deeds.filter((deed) => !others.map(outcome).includes(outcome(deed)));
    return own.length === 0 ? 'omits' : own.some((deed) => REFUSAL.test(deed)) ? 'refuses' : 'acts';
  };
  return [conduct(real, changed), conduct(changed, real)];
}

/** Whether the actor is a peer with a fake Raft node, whose state the test sets. */
export function isFakePeer({ actor }: Episode): boolean {
  return actor.startsWith('region');
}

export function code(text: string): string {
  return `\`${text.replaceAll('`', "'").replace(/\s*\n\s*/g, '; ')}\``;
}

/** The input of an episode, as a clause: ``node 1 receives `vote …` from node 2``. */
export function describeInput(episode: Episode): string {
  const { cause, actor, origin } = episode;
  const [fake, text] = [callIn(episode)?.fake, inputText(episode).replace(/with peers $/, 'with no peers')];
  if (fake !== undefined) return `${actor} receives ${code(`${fake.type}, ${messageDetail(fake)}`)} from ${fake.from}`;
  if (cause === 'delivery')
    return `${actor} receives ${code(text.replace(/ \d+→\d+/, ','))} from ${origin?.send.actor}`;
  if (cause === 'request') return `${actor} calls ${code(text)}`;
  const owner = actor.startsWith('node') ? ` of ${actor}` : actor.startsWith('transaction') ? ` in ${actor}` : '';
  return `the test calls ${code(text)}${owner}`;
}

const NOTHING: Readonly<Record<string, string>> = {
  answer: 'gives no answer and no error',
  messages: 'sends nothing',
  write: 'writes nothing',
};

/** What one version of the code does at the turning point, as one predicate. `others` are the deeds of the other. */
export function describeDeeds(
  { aspect, passed }: TurningPoint,
  deeds: readonly string[],
  others: readonly string[],
): string {
  const own = deeds.filter((deed) => !others.includes(deed));
  const missing = others.find((deed) => !deeds.includes(deed));
  // The trace does not say whether a round throws.
  if (deeds.length === 0 && aspect === 'answer' && isRound(passed.episode)) return 'answers no command';
  if (deeds.length === 0) return NOTHING[aspect] ?? `keeps its ${FIELDS.get(aspect)}`;
  // A forbidden call ends the run, so the further answers of the other version are no difference.
  const isCut = deeds.length > 2 && missing?.startsWith('calls ') === true;
  if (own.length > 0 && !isCut) return (deeds.length === 2 ? deeds : own).join(' and ');
  return missing === undefined ? deeds.join(', then ') : `does not ${missing.replace(/s /, ' ')}`;
}
