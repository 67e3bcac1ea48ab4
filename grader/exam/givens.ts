/**
 * The **givens** of a step: everything besides its input that decides what the code does in it. They are the state
 * before the step, what the test's fakes return, and the faults that the test injects meanwhile.
 */
import { type Episode, endIndex, eventsOfKind, inputText } from '#harness/report/story/episodes';
import { sentenceFor } from '#harness/report/story/sentences';
import { subjectIn } from '#harness/report/story/subject';
import { stateFieldsIn } from '#harness/report/model/event-data';

import { type RunStep, isFakePeer, isInput } from './turning-point';

/** The note of a call that a fake answers: `raft.propose throws NotLeader: …`. */
const FAKE_NOTE = /^(raft\.propose\w*|checkApply)\b.*? ((?:returns|throws) .+)$/s;

const SHORT_VALUE_MAX = 12;

/** These fields do not decide whether a peer accepts a command, or how it changes its region. */
const LOG_FIELDS = ['log', 'commit', 'applied', 'raftState', 'applyState'];

export function isFault({ cause }: Episode): boolean {
  return cause === 'crash' || cause === 'loss' || cause === 'pause' || cause === 'fault';
}

/**
 * Describes the givens of a step, as lines of `Details`.
 * @param other the same step of the other version of the code. It may call a fake that the first version does not
 */
export function describeGivens(step: RunStep, other: RunStep): string[] {
  const readies = eventsOfKind(step.episode, 'result').filter(({ data }) => data.method === 'raft.ready');
  const during = [step, other].flatMap((each) => [
    ...fakeResults(each).map((result) => `If it is called, ${result}.`),
    ...faultsDuring(each).map((fault) => `In this step: ${sentenceFor(fault, subjectIn(each.run), 0)}`),
  ]);
  return [
    ...describeState(step),
    ...readies.map(({ data }) => `Its ready has ${data.gave?.content}`),
    ...new Set(during),
  ];
}

/** What the fakes return or throw in a step: `raft.propose returns 3@1`. */
export function fakeResults(step: RunStep): string[] {
  return notesOf(step).flatMap((note) => (FAKE_NOTE.test(note) ? [note.replace(FAKE_NOTE, '$1 $2')] : []));
}

export function faultsDuring({ episodes, episode }: RunStep): Episode[] {
  const later = episodes.slice(episodes.indexOf(episode) + 1);
  // A call that an injected error ends has no event after that error.
  const next = later.find(isInput)?.events[0]!.index ?? Infinity;
  const end = (fault: Episode): number => Math.max(endIndex(episode), fault.cause === 'fault' ? next : 0);
  return later.filter((each) => isFault(each) && endIndex(each) < end(each));
}

/** Whether the trace has the state before a step. Then earlier inputs and faults matter only through that state. */
export function hasState(step: RunStep): boolean {
  return stateBefore(step).has('log');
}

function notesOf({ episode }: RunStep): string[] {
  return eventsOfKind(episode, 'result').map(({ data }) => data.what);
}

export function stateBefore({ run, episode }: RunStep): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const earlier = run.events.slice(0, episode.events[0]!.index);
  for (const event of earlier)
    if (event.actor === episode.actor)
      for (const [name, value] of Object.entries(stateFieldsIn(event) ?? {})) fields.set(name, String(value));
  fields.delete('lastIndex');
  return fields;
}

/** One line for the short fields together, and one for each long field. */
function describeState(step: RunStep): string[] {
  const { actor } = step.episode;
  const input = inputText(step.episode);
  const unused = [
    ...(input === 'tick' ? [] : ['timer']),
    ...(/^(?:propose|transfer|applyAdmin (?!compact))/.test(input) && isFakePeer(step.episode) ? LOG_FIELDS : []),
  ];
  const set = [...stateBefore(step)].filter(([name, value]) => value !== '' && !unused.includes(name));
  const isShort = ([, value]: readonly string[]): boolean => value!.length <= SHORT_VALUE_MAX;
  const short = set.filter(isShort).map(([name, value]) => `${name} ${value}`);
  const long = set.filter((field) => !isShort(field)).map(([name, value]) => `  ${name}: ${value}`);
  return set.length === 0
    ? []
    : [`The state${/\d$/.test(actor) ? ` of ${actor}` : ''}: ${short.join('; ')}`.trimEnd(), ...long];
}
