/**
 * Finds the witness of a violation: the few episodes that prove it. The search starts at the episode in which the
 * violation shows, and goes back to those that produced what the violation is about.
 */
import { isClientActor } from '#harness/report/model/event-data';
import type { OperationName, ReportFault } from '#harness/report/report-data';
import { STEPS_MAX } from '#harness/story/story';
import { isHeartbeat } from '#harness/trace/vocabulary';
import type { PlainValue } from '#harness/trace/facts';

import { type Episode, answerIn, callIn, endIndex, eventsOfKind, namesKey, requestIn } from './episodes';
import type { FailedRun } from './failed-run';
import { type Subject, isField } from './subject';

/** The maximum number of episodes that prove the violation. */
const EVIDENCE_MAX = 4;

/** Further episodes are added as context only up to this number, because a short story is easier to read. */
const WITH_CONTEXT = 3;

/** The last step of a story is the verdict. A partition and its healing take two more, without an episode. */
function episodesMax({ faults }: FailedRun): number {
  return STEPS_MAX - 1 - (faults.some(isPartition) ? 2 : 0);
}

export function isPartition({ kind }: ReportFault): boolean {
  return kind === 'partition' || kind === 'asymmetric partition';
}

/** A test may make a few calls at once, and then check their results. */
const CHECKED_TOGETHER = 4;

export interface Witness {
  /** In the order in which they ended. */
  readonly episodes: readonly Episode[];
  /** The episode in which the violation shows. `undefined` if the run has no episode. */
  readonly culprit: Episode | undefined;
}

interface Search {
  readonly run: FailedRun;
  readonly subject: Subject;
  readonly culprit: Episode;
  /** The episodes that began before the culprit ended, the latest first. */
  readonly past: readonly Episode[];
}

/** Finds episodes of one kind of evidence, the most important first. */
type Rule = (search: Search) => readonly (Episode | undefined)[];

export function findWitness(run: FailedRun, subject: Subject, all: readonly Episode[]): Witness {
  const episodes = all.filter(isWorthTelling);
  const culprit = findCulprit(run, subject, episodes);
  if (culprit === undefined) return { episodes: [], culprit };
  const past = episodes.filter((each) => each !== culprit && each.events[0]!.index < endIndex(culprit)).reverse();
  const search = { run, subject, culprit, past };
  const chosen = new Set([culprit]);
  const take = (rules: readonly Rule[], limit: number): void => {
    for (const episode of rules.flatMap((rule) => rule(search))) {
      if (episode !== undefined && chosen.size < limit && isWorthTelling(episode)) chosen.add(episode);
    }
  };
  const room = episodesMax(run);
  // One step stays free for a crash.
  take(evidenceFor(search), Math.min(EVIDENCE_MAX, room - lastFaults(past).filter(Boolean).length));
  take(subject.key === undefined || chosen.size === 1 ? [lastInputs] : [], WITH_CONTEXT);
  const since = Math.min(...[...chosen].map(endIndex));
  take([({ past: before }) => lastFaults(before.filter((each) => endIndex(each) > since)), faultsOfFiles], room);
  return { episodes: [...chosen].sort((left, right) => endIndex(left) - endIndex(right)), culprit };
}

function evidenceFor({ run, subject, culprit }: Search): readonly Rule[] {
  if (run.verdict === 'stuck') return [waitingClients, ({ past }) => lastFaults(past), lastElection];
  if (run.illegalOperations.length > 0) return [namedRequests, writersOfRead];
  if (subject.key !== undefined) return [lastWrites, concurrentRequests];
  if (subject.call !== undefined) return [namedCall];
  if (subject.index !== undefined) return [changesOfEntry, newLeader];
  const duringPartition = run.faults.some(isPartition) ? [newLeader] : [];
  return [senders, ...duringPartition, lastChanges, ...(culprit.cause === 'request' ? [concurrentRequests] : [])];
}

/** Timers without an effect, and requests to a store that is down, would fill every story. */
function isWorthTelling(episode: Episode): boolean {
  const { cause, events } = episode;
  if (cause === 'unprompted') return events.some(({ kind }) => ['send', 'attempt', 'write'].includes(kind));
  if (cause === 'request')
    return !eventsOfKind(episode, 'return').some(({ data }) => data.outcome === 'refused' && data.result === '');
  return true;
}

function findCulprit(
  { illegalOperations, verdict }: FailedRun,
  subject: Subject,
  episodes: readonly Episode[],
): Episode | undefined {
  const named = episodes.find((each) => isRequest(each, illegalOperations[0]));
  const rejected = episodes.find(({ events }) => events.some(({ index }) => index === subject.write));
  if (named !== undefined || rejected !== undefined) return named ?? rejected;
  const acts = episodes.filter((each) => !isFault(each)).sort((left, right) => endIndex(left) - endIndex(right));
  if (verdict === 'crash') return acts.at(-1);
  // The checks of a simulation run after every event. A scripted test may run on before it looks.
  const isScripted = acts.some(({ cause }) => cause === 'call');
  const ofSubject = acts.filter((each) => subject.actors.length === 0 || takesPart(each, subject.actors));
  if (subject.rejects === 'answer') return ofSubject.findLast(({ cause }) => cause === 'request' || cause === 'call');
  const withKey =
    subject.key === undefined
      ? undefined
      : ofSubject.slice(-CHECKED_TOGETHER).findLast((each) => hasKey(each, subject.key!));
  const isTelling = (each: Episode): boolean =>
    !isScripted || !isRoutine(each, subject) || (subject.fields[0] === 'timer' && each.cause === 'call');
  const lastCall = acts.slice(-1).find((each) => each.cause === 'call' && !isRoutine(each, subject));
  return withKey ?? lastCall ?? ofSubject.findLast(isTelling) ?? acts.at(-1);
}

function hasKey(episode: Episode, key: string): boolean {
  const hasBatch = eventsOfKind(episode, 'write', 'result').some(({ data }) => namesKey(data.batch, key));
  return hasBatch || namesKey(requestIn(episode), key);
}

/** Whether an episode only keeps a node going, and has no part in the violation. */
function isRoutine(episode: Episode, subject: Subject): boolean {
  const { fields, isAboutHeartbeats } = subject;
  const { method } = callIn(episode) ?? {};
  // Every tick advances the timer of the election, and that of a transfer until it ends.
  const isTimer = (field: string): boolean =>
    field === 'timer' || (method === 'tick' && field === 'transfer' && episode.changes.get(field) !== '');
  const others = fields.filter((field) => !isTimer(field));
  if (changesFields(episode, others, subject)) return false;
  if (method === 'hasReady' || method === 'ready' || method === 'advance') return !fields.includes('stable');
  const isIdle = (type = ''): boolean => isHeartbeat(type) && isAboutHeartbeats !== true;
  const sends = eventsOfKind(episode, 'send', 'attempt');
  return (method === 'tick' || isIdle(episode.origin?.send.data.type)) && sends.every(({ data }) => isIdle(data.type));
}

function takesPart(episode: Episode, actors: readonly string[]): boolean {
  const receivers = eventsOfKind(episode, 'send', 'attempt', 'invoke').map(({ data }) => data.to);
  const involved = [...episode.events.map(({ actor }) => actor), ...receivers, episode.origin?.send.actor];
  return actors.some((actor) => involved.includes(actor));
}

export function isFault({ cause }: Episode): boolean {
  return cause === 'loss' || cause === 'crash' || cause === 'pause' || cause === 'fault';
}

function changesFields(episode: Episode, fields: readonly string[], subject: Subject): boolean {
  return [...episode.changes.keys()].some((name) => fields.some((field) => isField(name, field, subject)));
}

/** The requests that the proof of the linearizability checker names. */
const namedRequests: Rule = ({ past, subject: { requests = [] } }) =>
  requests.map((request) => past.find((each) => isRequest(each, request)));

function isRequest({ actor, events: [first] }: Episode, request: OperationName | undefined): boolean {
  return actor === request?.actor && first?.kind === 'invoke' && first.data.operation === request.operation;
}

/** The call that the check names, and the episodes that have answered it. */
const namedCall: Rule = ({ past, subject: { call } }) => {
  const named = past.filter((each) => eventsOfKind(each, 'call', 'result').some(({ data }) => data.name === call));
  // An earlier part of the test may have a call of the same name.
  return named.slice(0, named.findIndex((each) => callIn(each)?.name === call) + 1);
};

/** The last two episodes that have put an entry at the index into the log, such as a proposal and its replacement. */
const changesOfEntry: Rule = ({ past, culprit, subject: { index, actors, region } }) => {
  const actor = actors[0] ?? culprit.actor;
  const firsts = new Map<number, Episode>();
  for (const episode of [culprit, ...past].reverse()) {
    const notes = eventsOfKind(episode, 'state').filter(
      (note) => note.actor === actor && (note.data.region ?? region) === region,
    );
    const [, term] =
      notes.flatMap(({ data }) => data.logFacts?.entries ?? []).findLast(([each]) => each === index) ?? [];
    if (term !== undefined && !firsts.has(term)) firsts.set(term, episode);
  }
  return [...firsts.values()].slice(-2);
};

/** The last election, if it has replaced a leader. */
const newLeader: Rule = ({ past }) => {
  const elections = past.filter((each) => each.changes.get('role') === 'leader');
  return elections.length > 1 ? [elections[0]] : [];
};

/** The requests that wrote the values which the culprit has read, and the last request that changed its key. */
const writersOfRead: Rule = ({ past, culprit, subject: { key } }) => {
  const changes = past.filter((each) => each.cause === 'request' && !requestIn(each).isRead);
  const writerOf = (value: PlainValue): Episode | undefined =>
    changes.find((each) => requestIn(each).values?.includes(value));
  const writers = (answerIn(culprit)?.values ?? []).flatMap((value) => writerOf(value) ?? []);
  return [...writers.slice(0, 2), changes.find((each) => namesKey(requestIn(each), key))];
};

/** The last writes of the key: of clients if there are any, and of the disk otherwise. */
const lastWrites: Rule = ({ past, subject: { key } }) => {
  const writes = past.filter((each) => eventsOfKind(each, 'write').some(({ data }) => namesKey(data.batch, key)));
  const requests = past.filter((each) => namesKey(requestIn(each), key) && !requestIn(each).isRead);
  const isReplicated = writes.some(({ cause }) => cause === 'delivery') && requests.length > 0;
  return isReplicated
    ? requests.slice(0, 2)
    : past.filter((each) => writes.includes(each) || requests.includes(each)).slice(0, 2);
};

/** A request of another client, for the same key, that ran at the same time as the culprit. */
const concurrentRequests: Rule = ({ past, culprit, subject: { key } }) => [
  past.find(
    (each) =>
      each.cause === 'request' &&
      endIndex(each) > culprit.events[0]!.index &&
      (key === undefined || namesKey(requestIn(each), key)),
  ),
];

/** The episode that sent the culprit's message. */
const senders: Rule = ({ culprit }) => [culprit.origin?.episode];

/** The last change of each field that matters, at the actors that the violation is about. */
const lastChanges: Rule = ({ past, culprit, subject }) => {
  const actors = subject.actors.length > 0 ? subject.actors : [culprit.actor];
  const changesAt = (actor: string, field: string): Episode[] =>
    past.filter((each) => each.actor === actor && field !== 'timer' && changesFields(each, [field], subject));
  return subject.fields.slice(0, 2).flatMap((field) => actors.slice(0, 2).map((actor) => changesAt(actor, field)[0]));
};

/** What the test gave to the solution before the culprit. */
const lastInputs: Rule = ({ past, culprit, subject }) =>
  past.filter((each) => {
    const isInput = each.cause === 'call' || (each.cause !== 'unprompted' && each.actor === culprit.actor);
    if (!isInput || isFault(each) || isRoutine(each, subject)) return false;
    return subject.call === undefined || takesPart(each, subject.actors);
  });

/** A failed call of files or a flipped bit often shows only much later, after a crash or two. */
const faultsOfFiles: Rule = ({ past }) =>
  past.some((each) => eventsOfKind(each, 'file').length > 0)
    ? past.filter(({ cause }) => cause === 'fault').slice(0, 2)
    : [];

/** The last crash, or else the last held wait, or else the last pause or other fault that the trace records. */
function lastFaults(past: readonly Episode[]): readonly (Episode | undefined)[] {
  return [
    past.find(({ cause }) => cause === 'crash') ??
      past.find(({ events: [first] }) => first?.kind === 'fault' && first.data.heldMs !== undefined) ??
      past.find(({ cause }) => cause === 'pause' || cause === 'fault'),
  ];
}

const waitingClients: Rule = ({ past }) =>
  past
    .filter(
      (each) => each.cause === 'request' && isClientActor(each.actor) && eventsOfKind(each, 'return').length === 0,
    )
    .slice(0, 2);

const lastElection: Rule = ({ past }) => {
  const elections = past.filter((each) => each.changes.has('role'));
  return [elections.find((each) => each.changes.get('role') === 'leader'), elections[0]];
};
