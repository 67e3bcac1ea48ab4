import { isClientActor, stateFieldsIn } from '#harness/report/model/event-data';
import type { ReportFault } from '#harness/report/report-data';
import {
  ACTORS_MAX,
  type ActorState,
  SENTENCE_MAX,
  STEPS_MAX,
  type Step,
  type Story,
  type StoryMessage,
} from '#harness/story/story';
import type { RecordFacts } from '#harness/trace/facts';

import { ActorStates } from './actor-states';
import { type Episode, type IndexedEvent, callIn, endIndex, eventsOfKind, namesKey } from './episodes';
import type { FailedRun } from './failed-run';
import { onlyFamily, plainRequest } from './plain-keys';
import { chosenMessage, clipped, labelFor, sentenceFor } from './sentences';
import { type Subject, capitalized } from './subject';
import { type Witness, isPartition } from './witness';
import { type WrongAnswer, wrongAnswerIn } from './wrong-answer';

const LABEL_MAX = 28;

/** The actor that stands for a scripted test, when it calls the solution. */
const TEST = 'test';

/** A step before its state is known. */
interface Draft extends Omit<Step, 'state'> {
  /** The step shows the state after the event at this position. */
  readonly until: number;
  readonly episode?: Episode;
}

export interface ToldStory {
  readonly story: Story;
  /** The episode of each step, if it has one. */
  readonly episodes: readonly (Episode | undefined)[];
}

export function tellStory(run: FailedRun, about: Subject, witness: Witness, all: readonly Episode[]): ToldStory {
  const subject = { ...about, family: run.property === 'column families' ? undefined : onlyFamily(witness.episodes) };
  const told = witness.episodes.map((episode, i) =>
    draft(episode, subject, ticksBetween(witness.episodes[i - 1], episode, all)),
  );
  const faults = partitionSteps(run, subject, witness).slice(0, STEPS_MAX - 1 - told.length);
  const last = run.events.length - 1;
  const until = run.illegalOperations.length > 0 && witness.culprit !== undefined ? endIndex(witness.culprit) : last;
  const steps = [...told, ...faults].sort((left, right) => left.until - right.until);
  const endsWithCulprit = witness.culprit !== undefined && steps.at(-1)?.episode === witness.culprit;
  const wrong = endsWithCulprit ? wrongAnswerIn(subject, witness.episodes) : undefined;
  const say = clipped(wrong?.say ?? withoutDetails(run.message), SENTENCE_MAX);
  const drafts: Draft[] =
    wrong !== undefined || (endsWithCulprit && run.illegalOperations.length > 0)
      ? steps.with(-1, asViolation(steps.at(-1)!, say))
      : [...steps, { say, isBroken: true, event: Math.max(0, until), until }];
  const names = castFor(subject, witness, drafts);
  const [before, ...after] = statesAt(
    [(witness.episodes[0]?.events[0]!.index ?? last) - 1, ...drafts.map((each) => each.until)],
    names,
    run,
    subject,
    witness,
  );
  after[after.length - 1] = withWrongAnswer(after.at(-1)!, run, witness, wrong);
  const isCast = ({ from, to }: StoryMessage): boolean => from !== to && names.includes(from) && names.includes(to);
  return {
    story: {
      ...(wrong?.summary !== undefined && { summary: wrong.summary }),
      actors: names.map((name) => ({
        name,
        kind: name === TEST || isClientActor(name) ? 'client' : 'machine',
        state: withUnchangedDisk(before![name]!, after[0]![name]!),
      })),
      steps: drafts.map(({ until: _, episode: __, messages = [], ...step }, i) => ({
        ...step,
        state: changesBetween(i === 0 ? before! : after[i - 1]!, after[i]!),
        messages: messages.filter(isCast),
      })),
    },
    episodes: drafts.map(({ episode }) => episode),
  };
}

/** A message in one line. Its details are indented, and are too long for a step. */
export function withoutDetails(message: string): string {
  return message.replace(/\n\s.*/s, ' …').replaceAll('\n', ' ');
}

/** The step of a request whose answer is the violation. */
function asViolation(request: Draft, say: string): Draft {
  const messages = (request.messages ?? []).map((message): StoryMessage =>
    message.to === request.episode!.actor ? { ...message, is: 'wrong' } : message,
  );
  return { ...request, say, messages, isBroken: true };
}

/** If the first write of a key is not synced, the disk that it brings into the picture was the same before. */
function withUnchangedDisk(before: ActorState, { rows = {} }: ActorState): ActorState {
  const isPending = rows['memory']?.[0]?.is === 'pending';
  return isPending ? { ...before, rows: { memory: [], disk: rows['disk']!, ...before.rows } } : before;
}

const FAULT_LABELS: Readonly<Record<string, string>> = { crash: 'power fails', pause: 'paused', fault: 'fault' };

function draft(episode: Episode, subject: Subject, ticks: number): Draft {
  const fault = FAULT_LABELS[episode.cause];
  return {
    say: sentenceFor(episode, subject, ticks),
    messages: messagesIn(episode, subject),
    ...(fault !== undefined && { fault }),
    event: episode.events[0]!.index,
    until: endIndex(episode),
    episode,
  };
}

/** The number of ticks that the actor of `episode` has had after `previous`, up to and including `episode`. */
function ticksBetween(previous: Episode | undefined, episode: Episode, all: readonly Episode[]): number {
  const between = previous === undefined ? [] : all.slice(all.indexOf(previous) + 1, all.indexOf(episode) + 1);
  return between.filter((each) => each.actor === episode.actor && callIn(each)?.method === 'tick').length;
}

/** The message that causes an episode, and one that it sends. */
function messagesIn(episode: Episode, subject: Subject): StoryMessage[] {
  const { cause, actor, origin } = episode;
  const arrow = (send: IndexedEvent<'send' | 'attempt'>): StoryMessage => ({
    from: send.actor,
    to: send.data.to,
    label: clipped(plainRequest(send.data.request, subject) ?? labelFor(send), LABEL_MAX),
    ...(send.data.is !== undefined && { is: send.data.is === 'ok' ? 'ok' : 'refused' }),
  });
  if (cause === 'request') {
    const sends = eventsOfKind(episode, 'send');
    const both = [sends.findLast((send) => send.actor === actor), sends.findLast(({ data }) => data.to === actor)];
    return both.flatMap((send) => (send === undefined ? [] : [arrow(send)]));
  }
  const { what, method = what, fake } = callIn(episode) ?? {};
  const called =
    method === undefined || method === 'tick'
      ? []
      : [{ from: fake?.from ?? TEST, to: actor, label: clipped(fake?.type ?? method, LABEL_MAX) }];
  const received =
    origin === undefined ? [] : [{ ...arrow(origin.send), ...(cause === 'loss' && { is: 'lost' as const }) }];
  const sent = chosenMessage(episode, subject);
  return [...called, ...received, ...(sent === undefined ? [] : [arrow(sent)])];
}

/** The last partition that holds during the witness, and its healing. The trace has no events for them. */
function partitionSteps({ faults, events }: FailedRun, subject: Subject, { episodes }: Witness): Draft[] {
  const [first] = episodes;
  // A partition lists every client on its side. Those that the story does not mention would bury the stores.
  const mentioned = new Set([...subject.actors, ...episodes.map(({ actor }) => actor)]);
  const listed = (side: readonly string[]): string[] =>
    side.filter((name, i) => i === 0 || !isClientActor(name) || mentioned.has(name));
  const tell = ({ label, actors, others }: ReportFault): string => {
    if (others === undefined) return label;
    const [side, rest] = [listed(actors), listed(others).join(', ') || 'all others'];
    return `${side.join(', ')} ${side.length > 1 ? 'are' : 'is'} partitioned from ${rest}`;
  };
  if (first === undefined) return [];
  const [start, end] = [first.events[0]!.at, events[endIndex(episodes.at(-1)!)]?.at ?? Infinity];
  const healsAt = ({ fromMicros, toMicros }: ReportFault): number =>
    Math.min(toMicros ?? Infinity, events.find(({ kind, at }) => kind === 'heal' && at >= fromMicros)?.at ?? Infinity);
  const partition = faults.findLast((each) => isPartition(each) && each.fromMicros <= end && healsAt(each) > start);
  const stepAt = (micros: number, say: string, fault: string): Draft[] => {
    const event = events.findIndex(({ at }) => at >= micros);
    return event < 0 || micros > end ? [] : [{ say, fault, event, until: event - 1 }];
  };
  if (partition === undefined) return [];
  return [
    ...stepAt(partition.fromMicros, `${capitalized(tell(partition))}.`, 'partition'),
    ...stepAt(healsAt(partition), 'The partition heals.', 'partition heals'),
  ];
}

/** The actors of a story: first those that the violation is about, then those of the steps, the last step first. */
function castFor(subject: Subject, { culprit }: Witness, drafts: readonly Draft[]): string[] {
  const acting = drafts
    .toReversed()
    .flatMap(({ episode, messages = [] }) => [
      ...(episode === undefined ? [] : [episode.actor]),
      ...messages.flatMap(({ from, to }) => [from, to]),
    ]);
  const disks =
    subject.key === undefined || culprit === undefined
      ? []
      : eventsOfKind(culprit, 'write', 'get', 'next').map(({ actor }) => actor);
  const names = new Set(
    [...acting.slice(0, 3), ...subject.actors, ...acting, ...disks].filter((name) => name !== 'world'),
  );
  return [...names].slice(0, ACTORS_MAX).sort(new Intl.Collator('en', { numeric: true }).compare);
}

type States = Readonly<Record<string, ActorState>>;

/** The states of the actors after the events at the given positions. */
function statesAt(
  positions: readonly number[],
  names: readonly string[],
  { events, property }: FailedRun,
  subject: Subject,
  { episodes, culprit }: Witness,
): States[] {
  const options = {
    family: familyOnDisk(subject.key, episodes),
    showsSync: property === 'durability' || episodes.some(({ cause }) => cause === 'crash'),
    region: subject.region ?? regionIn(culprit?.events ?? []) ?? regionIn(events),
  };
  const actors = new Map(names.map((name) => [name, new ActorStates(name, subject, options)]));
  let next = 0;
  return positions.map((position) => {
    for (; next <= position; next++) actors.get(events[next]!.actor)?.add(events[next]!);
    return Object.fromEntries([...actors].map(([name, states]) => [name, states.describe()]));
  });
}

function regionIn(events: FailedRun['events']): number | undefined {
  const regions = events.map((event) =>
    event.kind === 'attempt' || event.kind === 'region' ? event.data.region : stateFieldsIn(event)?.region,
  );
  return regions.find((region) => region !== undefined);
}

/** The column family in which the witness has last written or read a raw key. */
function familyOnDisk(key: string | undefined, episodes: readonly Episode[]): string | undefined {
  return episodes
    .flatMap((episode) => eventsOfKind(episode, 'write', 'get', 'next'))
    .flatMap(
      ({ kind, data }): readonly RecordFacts[] | RecordFacts => (kind === 'write' ? data.batch : data.stored) ?? [],
    )
    .findLast((each) => each.record === 'data' && namesKey(each, key))?.family;
}

/** If the violation is the result of a request, marks that result in its client's box. */
function withWrongAnswer(states: States, run: FailedRun, { culprit }: Witness, wrong: WrongAnswer | undefined): States {
  const isAboutResult = wrong !== undefined || run.illegalOperations.length > 0;
  if (culprit?.cause !== 'request' || !isAboutResult) return states;
  const [result] = states[culprit.actor]?.rows?.[''] ?? [];
  const text = wrong === undefined ? result?.text : clipped(`expected ${wrong.expected}`, LABEL_MAX);
  return text === undefined ? states : { ...states, [culprit.actor]: { rows: { '': [{ text, is: 'bad' }] } } };
}

export function changesBetween(before: States, after: States): States {
  return Object.fromEntries(
    Object.entries(after).filter(([name, state]) => JSON.stringify(state) !== JSON.stringify(before[name])),
  );
}
