/** Finds where a system has stopped, if a request has no answer or a check has waited for a change in vain. */
import { isClientActor } from '#harness/report/model/event-data';

import { isRepeatedBy } from '../deliveries';
import { valuesOf } from '../focus';
import { type Reaction, changesState, eventsOfKind, isFault } from '../reactions';
import type { CauseSearch } from './cause-search';
import { type Silence, kindOfArrival, repliedKinds, silenceAfter } from './effects';

/** The arrivals after which a node should have sent something. */
export function findDeadEnds(search: CauseSearch): Reaction[] {
  const first = search.unanswered?.deadEnd() ?? ignoredQuestion(search);
  // That node may be silent because it waits for another one itself.
  const sender = first?.node ?? search.unanswered?.request.node ?? waitingNode(search);
  return [first, sender === undefined ? undefined : ignoredRepetition(sender, search)].filter(
    (each) => each !== undefined,
  );
}

/** Who has stopped sending. */
export function findSilence(search: CauseSearch): Silence | undefined {
  if ((search.unanswered ?? waitingNode(search)) === undefined) return undefined;
  return silenceAfterRequest(search) ?? silenceAfterQuestion(search);
}

/** The last step of the waiting node, if it knows of the topic, and has not sent anything since. */
export function findLastWord(told: readonly Reaction[], search: CauseSearch): Reaction | undefined {
  const node = waitingNode(search);
  const step = told.findLast((each) => each.node === node && (!isFault(each) || each.restart !== undefined));
  const sender = search.earlier.find((each) => each.node === node && eventsOfKind(each, 'send').length > 0);
  if (step === undefined || sender === undefined || step.group !== undefined) return undefined;
  const knowsTopic = search.onTopic.some((each) => each.node === node && !isFault(each));
  return knowsTopic && sender.index <= step.index && search.isOver(step.restart ?? step) ? step : undefined;
}

/** The node whose state the check rejects, unless its last event has made that state wrong. */
function waitingNode({ focus: { request, culprit }, subject }: CauseSearch): string | undefined {
  const isAtRest = request === undefined && !(culprit && changesState(culprit));
  return subject.values !== undefined && isAtRest ? subject.actors[0] : undefined;
}

function recentArrivalsFrom(sender: string | undefined, search: CauseSearch): Reaction[] {
  const arrivals = search.earlier.filter(
    ({ cause, input }) => cause === 'delivery' && input && input.send.actor === sender,
  );
  return arrivals.filter((each) => !search.isOver(each));
}

function isIgnored(arrival: Reaction): boolean {
  return !changesState(arrival) && eventsOfKind(arrival, 'send', 'raft').length === 0;
}

function ignoredQuestion(search: CauseSearch): Reaction | undefined {
  const last = recentArrivalsFrom(waitingNode(search), search).find((each) =>
    valuesOf(each).has(search.focus.topic[0]!),
  );
  return last !== undefined && isIgnored(last) ? last : undefined;
}

/** The last copy of a message that a node still repeats, although its receiver has replied to such messages before. */
function ignoredRepetition(sender: string, search: CauseSearch): Reaction | undefined {
  const replied = repliedKinds(search.all);
  const recent = recentArrivalsFrom(sender, search).filter((each) => replied.has(kindOfArrival(each)));
  return recent.filter(isIgnored).find((last) => {
    const copies = recent.filter((each) => isRepeatedBy(each, last));
    return copies.length > 0 && copies.every(isIgnored);
  });
}

/** A request without effects may wait behind the lost message of an earlier one. */
function silenceAfterRequest(search: CauseSearch): Silence | undefined {
  const { unanswered, all, earlier, remarks, run } = search;
  if (unanswered === undefined) return undefined;
  const reached = unanswered.reactions.flatMap(({ cause, node }) => (cause === 'loss' ? [] : node));
  const deadEnd = unanswered.deadEnd();
  const isLost = (each: Reaction): boolean => each.cause === 'loss' && remarks.get(each) !== 'routine';
  const hasOwnEnd = deadEnd !== undefined || unanswered.disturbances().length > 0;
  const losses = earlier.filter((each) => isLost(each) && (!hasOwnEnd || unanswered.reactions.includes(each)));
  for (const last of [...lastOnEachLink(losses), deadEnd ?? []].flat()) {
    const silence = silenceAfter(last, all, run.events.at(-1)!.at);
    if (silence === undefined || !reached.includes(silence.from) || isClientActor(silence.to)) continue;
    // A clerk that has turned to another server is not silent.
    if (!recentArrivalsFrom(silence.from, search).some(({ serves }) => serves === unanswered.request)) return silence;
  }
  return undefined;
}

/** A question of the waiting node or of a leader that is lost, and never repeated. */
function silenceAfterQuestion(search: CauseSearch): Silence | undefined {
  const { all, past, onTopic, run } = search;
  for (const last of lastOnEachLink(past.filter((each) => each.cause === 'loss' && search.isOver(each))).reverse()) {
    const silence = silenceAfter(last, all, run.events.at(-1)!.at);
    if (silence === undefined || isClientActor(silence.to)) continue;
    const isLeader = all.findLast(({ node }) => node === silence.from)?.isLeader;
    const isAsker = isLeader ?? (silence.from === waitingNode(search) && onTopic.includes(last));
    if (isAsker && !isSettled(silence, search)) return silence;
  }
  return undefined;
}

/** A node has a reason to stop asking a group if its own state changes, or if it reaches another member. */
function isSettled({ last, from, to }: Silence, search: CauseSearch): boolean {
  const group = search.groupOf(to);
  const reachesGroup = (each: Reaction): boolean =>
    each.cause === 'delivery' && each.group === group && each.input?.send.actor === from;
  const changesAsker = (each: Reaction): boolean => each.node === from && !each.serves && changesState(each);
  return (
    group !== undefined &&
    search.all.some((each) => each.index > last.index && (reachesGroup(each) || changesAsker(each)))
  );
}

/** @param losses the latest first */
function lastOnEachLink(losses: readonly Reaction[]): Reaction[] {
  const links = new Set<string>();
  return losses.filter(({ node, input }) => {
    const link = `${input?.send.actor}\n${node}`;
    return !links.has(link) && links.add(link);
  });
}
