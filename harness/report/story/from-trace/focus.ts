/** Finds where the search for causes begins, and the values by which it recognizes the messages that matter. */
import type { OperationName } from '#harness/report/report-data';
import type { DataFacts } from '#harness/trace/facts';
import { isHeartbeat } from '#harness/trace/vocabulary';
import { SUBJECT_LIMITS } from '#harness/verdict/subject';

import {
  type Reaction,
  callIn,
  callerOf,
  changesState,
  endIndex,
  eventsOfKind,
  isFault,
  namesKey,
  requestIn,
  textsIn,
} from './reactions';
import { sourceOfAnswer } from './relays';
import { type FailedRun, type Subject, isField } from './subject';

/** A test may make a few calls at once, and then check their results. */
const CHECKED_TOGETHER = 4;

export interface Focus {
  /** The nodes whose state is wrong. */
  readonly nodes: readonly string[];
  /** The request whose answer is wrong. */
  readonly request: Reaction | undefined;
  /** The reaction in which the violation shows: it has answered that request, or the run has ended in it. */
  readonly culprit: Reaction | undefined;
  /** The reaction that has decided the wrong answer. The culprit may only have passed it on. */
  readonly source: Reaction | undefined;
  /** The reaction that has broken a clause, if it can be a cause of the violation. */
  readonly clause: Reaction | undefined;
  /** The position in the run after which nothing can be a cause. */
  readonly end: number;
  /** The values that say what is checked, such as a key or the id of a transaction. Only those that messages have. */
  readonly topic: readonly string[];
  /** The values that the check has found and did not expect, and those that it has missed. */
  readonly found: readonly string[];
  readonly missed: readonly string[];
}

export function focusOf(run: FailedRun, subject: Subject, all: readonly Reaction[]): Focus {
  const { values, actors } = subject;
  const acts = all
    .filter((each) => !isFault(each) && !isEmpty(each, subject))
    .sort((a, b) => endIndex(a) - endIndex(b));
  const named = actors.filter((actor) => acts.some(({ node }) => node === actor));
  const request = wrongRequest(run, subject, acts);
  const shown = request === undefined ? findCulprit(run, subject, acts) : request.answer?.by;
  const fallback = (request ?? shown ?? acts.at(-1))?.node;
  const source = request && subject.level.opensRequests ? sourceOfAnswer(request) : shown;
  const checked = named.length > 0 || fallback === undefined ? named : [fallback];
  const nodes = source === shown ? checked : [source!.node];
  const own = request === undefined ? (values?.asked ?? []) : textsIn(requestIn(request));
  const asked = [...own.filter((value) => values?.asked.includes(value)), ...own];
  const inputs = all.flatMap((each) => (each.cause === 'delivery' || each.cause === 'apply' ? inputOf(each) : []));
  const carried = new Set(inputs.flatMap(textsIn));
  const yours = values?.yours ?? textsIn(request?.end?.data);
  const end = request?.answer?.send.index ?? run.events.length;
  const broken = all.find((each) => eventsOfKind(each, 'clause').length > 0);
  const clause = broken && canCause(broken, request ?? shown, { run, subject, all, end }) ? broken : undefined;
  // A scripted test may deliver more messages before it looks. They add nothing to the call that made the mistake.
  const isLater = subject.isScripted && clause !== undefined && shown?.cause === 'delivery' && !subject.rejects;
  const addsNothing = isLater && !changesFields(shown, subject.fields.slice(0, 1), subject);
  // It may also make a call for another region first.
  const isElsewhere = shown?.cause === 'call' && !takesPart(shown, actors) && clause && takesPart(clause, actors);
  return {
    nodes,
    request,
    clause,
    end,
    source: request && source,
    culprit: addsNothing || isElsewhere ? clause : shown,
    topic: asked.filter((value) => carried.has(value)),
    found: yours.filter((value) => !values?.expected.includes(value)),
    missed: (values?.expected ?? []).filter((value) => !yours.includes(value)),
  };
}

/** A timer without an effect, or a request to a store that is down, which its client repeats elsewhere. */
function isEmpty(reaction: Reaction, { level }: Subject): boolean {
  const { cause, end } = reaction;
  if (cause === 'timer')
    return eventsOfKind(reaction, 'send', 'attempt', 'write', 'description', 'clause', 'raft').length === 0;
  return level.opensRequests !== true && end?.data.outcome === 'refused' && end.data.result === '';
}

/** The request that is not linearizable, or the last one to the nodes whose result the check rejects. */
function wrongRequest(run: FailedRun, subject: Subject, acts: readonly Reaction[]): Reaction | undefined {
  const [{ values, actors, rejects }, [illegal]] = [subject, run.illegalOperations];
  if (illegal !== undefined) return acts.find((each) => isRequest(each, illegal));
  const asks = acts.filter((each) => ['request', 'call'].includes(each.cause) && takesPart(each, actors));
  if (values === undefined) return rejects === 'answer' && asks.at(-1)?.end !== undefined ? asks.at(-1) : undefined;
  // An older answer may be equal to the value by chance, if the check has inspected the node.
  const recent = asks.filter(({ end }) => end && (actors.length === 0 || end.at === run.events.at(-1)!.at));
  const isFound = (found: readonly string[]): boolean =>
    found.slice(0, SUBJECT_LIMITS.items).join('\n') === values.yours?.join('\n');
  return recent.findLast(({ end, answer }) =>
    answer && end!.data.outcome !== 'refused' ? isFound(textsIn(end!.data)) : values.yours === undefined,
  );
}

/** @param acts in the order in which they ended */
function findCulprit(
  { verdict, events }: FailedRun,
  subject: Subject,
  acts: readonly Reaction[],
): Reaction | undefined {
  const { write, key, actors, fields, isScripted, rejects } = subject;
  const last = acts.at(-1);
  const rejected = acts.find((each) => each.events.some(({ index }) => index === write));
  // A timer that throws at once leaves no event, and the act before it may be that of any node.
  const hasThrown =
    isScripted || !subject.level.opensRequests || (last && events[endIndex(last)]!.at === events.at(-1)!.at);
  if (rejected !== undefined || verdict === 'crash') return rejected ?? (hasThrown ? last : undefined);
  const own = acts.filter((each) => takesPart(each, actors));
  if (rejects === 'answer') return own.findLast(({ cause }) => cause === 'request' || cause === 'call');
  const withKey = own.slice(-CHECKED_TOGETHER).findLast((each) => hasKey(each, key));
  if (withKey !== undefined) return withKey;
  // A scripted test may continue before it looks. An invariant is checked after every event.
  if (isScripted) {
    const isTelling = (each: Reaction) => !isRoutine(each, subject) || (fields[0] === 'timer' && each.cause === 'call');
    return last?.cause === 'call' && isTelling(last) ? last : (own.findLast(isTelling) ?? last);
  }
  if (verdict !== 'violation') return last?.cause === 'start' ? undefined : last;
  return own.slice(-1).find((each) => events[endIndex(each)]!.at === events.at(-1)!.at);
}

/** Whether the reaction that has broken a clause is in the causal past of the violation, which shows in `shown`. */
function canCause(
  broken: Reaction,
  shown: Reaction | undefined,
  { run, subject, all, end }: { run: FailedRun; subject: Subject; all: readonly Reaction[]; end: number },
): boolean {
  if (broken === shown) return true;
  if (eventsOfKind(broken, 'clause')[0]!.index > end) return false;
  // All requests to a store are in the past of its later ones. But a read, or a request for another key, leaves nothing
  // that could make another request throw or give a wrong answer.
  const { isRead, keys = [] } = requestIn(broken);
  const isOfOneCall = run.verdict === 'crash' || run.illegalOperations.length > 0 || subject.rejects === 'answer';
  const hasOtherKey = subject.key !== undefined && keys.length > 0 && !hasKey(broken, subject.key);
  if (isOfOneCall && ((isRead === true && !changesState(broken)) || hasOtherKey)) return false;
  const reached = new Set([broken]);
  const actors = new Set(broken.events.map(({ actor }) => actor));
  for (const each of all.slice(all.indexOf(broken))) {
    // A message that is lost or was not sent has consequences, too.
    if (!actors.has(each.node) && !actors.has(each.input?.send.actor ?? '')) continue;
    reached.add(each);
    for (const { actor } of each.events) actors.add(actor);
  }
  return subject.actors.length === 0 || reached.has(shown!) || subject.actors.some((actor) => actors.has(actor));
}

export function isRequest({ events: [first] }: Reaction, { actor, operation }: OperationName): boolean {
  return first?.kind === 'invoke' && first.actor === actor && first.data.operation === operation;
}

function hasKey(reaction: Reaction, key: string | undefined): boolean {
  const hasBatch = eventsOfKind(reaction, 'write', 'result').some(({ data }) => namesKey(data.batch, key));
  return hasBatch || namesKey(requestIn(reaction), key);
}

/** Whether one of the actors takes part in a reaction. True if there are none. */
export function takesPart(reaction: Reaction, actors: readonly string[]): boolean {
  const receivers = eventsOfKind(reaction, 'send', 'attempt', 'invoke').map(({ data }) => data.to);
  const involved = [...reaction.events.map(({ actor }) => actor), ...receivers, reaction.input?.send.actor];
  return actors.length === 0 || [callerOf(reaction), ...involved].some((actor) => actors.includes(actor!));
}

export function changesFields({ changes }: Reaction, fields: readonly string[], subject: Subject): boolean {
  return [...changes.keys()].some((name) => fields.some((field) => isField(name, field, subject)));
}

/** Whether a reaction only keeps a node of Raft going, and has no part in the violation. */
export function isRoutine(reaction: Reaction, subject: Subject): boolean {
  const { fields, isAboutHeartbeats } = subject;
  const { method } = callIn(reaction) ?? {};
  // Every tick advances the timer of a transfer until it ends.
  const isTimer = (field: string) => method === 'tick' && field === 'transfer' && reaction.changes.get(field) !== '';
  const others = fields.filter((field) => !isTimer(field));
  if (changesFields(reaction, others, subject)) return false;
  if (method === 'hasReady' || method === 'ready' || method === 'advance') return !fields.includes('stable');
  const isIdle = (type = ''): boolean => isHeartbeat(type) && isAboutHeartbeats !== true;
  const sends = eventsOfKind(reaction, 'send', 'attempt');
  return (method === 'tick' || isIdle(reaction.input?.send.data.type)) && sends.every(({ data }) => isIdle(data.type));
}

/** The values that a reaction receives, writes, sends or shows in the description of its node. */
export function valuesOf(reaction: Reaction): ReadonlySet<string> {
  const { changes } = reaction;
  const sent = eventsOfKind(reaction, 'send').map(({ data }) => data.request ?? data);
  const written = eventsOfKind(reaction, 'write').flatMap(({ data }) => data.batch ?? []);
  const described = eventsOfKind(reaction, 'description').length > 0 ? [...changes].flatMap(wordsIn) : [];
  const facts = [...inputOf(reaction), ...sent, ...written];
  return new Set([...facts.flatMap((each) => [...textsIn(each), ...(each.names ?? [])]), ...described]);
}

/** The message, command or snapshot that a reaction gets. A command comes with the message that has caused it. */
export function inputOf({ cause, input, origin, events: [first] }: Reaction): DataFacts[] {
  const message = (cause === 'apply' ? origin?.input : input)?.send.data;
  return [message?.request ?? message ?? [], first?.kind === 'raft' ? first.data : []].flat();
}

/** A solution can describe itself only with texts and numbers, so an id is often a word in one: `transaction 7`. */
export function wordsIn(field: readonly [name: string, value: string]): string[] {
  return field.flatMap((text) => [text, ...text.split(/\W+/)]);
}
