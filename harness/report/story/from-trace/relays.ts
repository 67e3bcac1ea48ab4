/** Follows a client's request through the nodes that pass it on, such as a clerk, and its answer back. */
import type { PlainValue } from '#harness/trace/facts';

import { textOnLink } from './deliveries';
import { type Reaction, type Sent, crossingIn, eventsOfKind, requestIn, textsIn } from './reactions';

/**
 * Sets `serves` for each reaction that handles a copy of a request. A message is such a copy if it has all values of
 * the request, and if its sender handles a copy or has not answered the request yet.
 */
export function linkToRequests(reactions: readonly Reaction[]): void {
  const relayed = new Map<string, Reaction[]>();
  // A timer may repeat a copy.
  const copies = new Map<string, Reaction>();
  const carriedBy = (sent: Sent): Reaction | undefined => {
    const { send, by } = sent;
    if (questionOf(sent)?.by.node === send.data.to && by.serves !== undefined) return undefined;
    const values = textsIn(send.data.request ?? send.data);
    const isCarried = (request: Reaction): boolean =>
      textsIn(requestIn(request)).every((each) => values.includes(each));
    // A primary may pass on the result of an append instead of its argument.
    const hasResult = (value: PlainValue): boolean =>
      values.some((each) => (typeof value === 'string' ? each.endsWith(value) : each === String(value)));
    if (by.serves !== undefined && (requestIn(by.serves).values ?? []).every(hasResult)) return by.serves;
    const isOpen = ({ index, answer }: Reaction): boolean =>
      index < send.index && send.index < (answer?.send.index ?? Infinity);
    return relayed.get(send.actor)?.findLast((request) => isOpen(request) && isCarried(request));
  };
  for (const reaction of reactions) {
    const { cause, node, input, origin, group } = reaction;
    if (cause === 'request') reaction.serves = reaction;
    else if (cause === 'apply') reaction.serves = origin?.serves;
    else if (input !== undefined) {
      reaction.serves =
        carriedBy(input) ?? (input.by.cause === 'timer' ? copies.get(textOnLink(input.send)) : undefined);
      if (reaction.serves !== undefined) copies.set(textOnLink(input.send), reaction.serves);
    }
    if (cause === 'delivery' && reaction.serves && input!.send.actor === reaction.serves.node)
      (reaction.serves.asked ??= new Set()).add(node);
    // A member of a group repeats no request: it waits for its proposal.
    if (cause !== 'request' || (group !== undefined && crossingIn(reaction, 'propose') !== undefined)) continue;
    if (textsIn(requestIn(reaction)).length > 0) relayed.set(node, [...(relayed.get(node) ?? []), reaction]);
  }
}

/** The message that a reaction handles. For an applied command, the one for which this node has proposed the entry. */
export function handledBy({ cause, node, input, origin, displaced = origin }: Reaction): Sent | undefined {
  return cause === 'apply' ? (displaced?.node === node ? displaced.input : undefined) : input;
}

/** The message to which a message replies; `undefined` if it is no reply. */
export function questionOf({ send, by }: Sent): Sent | undefined {
  const question = handledBy(by);
  return question?.send.actor === send.data.to ? question : undefined;
}

/** Whether the node of a request only passes it on, as a clerk does: it writes nothing, and informs no other node. */
export function isRelayed(request: Reaction): boolean {
  const last = request.answer?.by;
  if (last?.cause !== 'delivery' || last.input === undefined || request.group !== undefined) return false;
  if (last.input.by.group !== undefined) return true;
  // A coordinator asks several nodes at once.
  const receivers = eventsOfKind(request, 'send').flatMap(({ actor, data }) => (actor === request.node ? data.to : []));
  const isPassive = eventsOfKind(request, 'write').length === 0 && eventsOfKind(last, 'write', 'send').length === 1;
  return isPassive && new Set(receivers).size <= 1 && request.asked?.has(last.input.send.actor) === true;
}

/** The reaction that has decided the answer to a request: a node that only passes a reply on has not. */
export function sourceOfAnswer(request: Reaction): Reaction | undefined {
  return isRelayed(request) ? request.answer!.by.input!.by : request.answer?.by;
}

/** The steps that have decided an answer: its source, the proposal that this has displaced, and a wrong relay. */
export function decisionOf(request: Reaction): Reaction[] {
  const source = sourceOfAnswer(request);
  return [source, source?.displaced, misreportOf(request)].filter((each) => each !== undefined);
}

/** The reaction that has passed a reply on, if it has changed the reply or taken that of another request. */
export function misreportOf(request: Reaction): Reaction | undefined {
  const [source, relay] = [sourceOfAnswer(request), request.answer?.by];
  if (source === relay) return undefined;
  const { values = [] } = relay!.input!.send.data;
  // A reply that has only numbers, such as that of its request, is a plain acknowledgement.
  const isPlain = values.every((value) => typeof value === 'number');
  const isFaithful = isPlain || textsIn(request.end?.data).every((value) => values.map(String).includes(value));
  const { serves = request } = source!.displaced ?? source!;
  return isFaithful && serves === request ? undefined : relay;
}
