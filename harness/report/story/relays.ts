/** Follows a client's request through the nodes that pass it on, such as a clerk, and its answer back. */
import { type Reaction, type Sent, crossingIn, requestIn, textsIn } from './reactions';

/**
 * Sets `serves` for each reaction that handles a copy of a request. A message is such a copy if it has all values of
 * the request, and if its sender handles a copy or has not answered the request yet.
 */
export function linkToRequests(reactions: readonly Reaction[]): void {
  const relayed = new Map<string, Reaction[]>();
  const carriedBy = (sent: Sent): Reaction | undefined => {
    const { send, by } = sent;
    if (questionOf(sent)?.by.node === send.data.to && by.serves !== undefined) return undefined;
    const values = textsIn(send.data.request ?? send.data);
    const isCarried = (request: Reaction): boolean =>
      textsIn(requestIn(request)).every((each) => values.includes(each));
    if (by.serves !== undefined && isCarried(by.serves)) return by.serves;
    const isOpen = ({ index, answer }: Reaction): boolean =>
      index < send.index && send.index < (answer?.send.index ?? Infinity);
    return relayed.get(send.actor)?.findLast((request) => isOpen(request) && isCarried(request));
  };
  for (const reaction of reactions) {
    const { cause, node, input, origin, group } = reaction;
    if (cause === 'request') reaction.serves = reaction;
    else if (cause === 'apply') reaction.serves = origin?.serves;
    else if (input !== undefined) reaction.serves = carriedBy(input);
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

/** The reaction that has decided the answer to a request: a node that only passes a reply on has not. */
export function sourceOfAnswer(request: Reaction): Reaction | undefined {
  const answered = textsIn(request.end?.data);
  let source = request.answer?.by;
  while (source?.cause === 'delivery' && source.input !== undefined && questionOf(source.input) !== undefined) {
    const { send, by } = source.input;
    const values = textsIn(send.data);
    if (by.group === undefined && (by.serves !== request || !answered.every((each) => values.includes(each)))) break;
    source = by;
  }
  return source;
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
  const [replied, answered] = [textsIn(relay?.input?.send.data), textsIn(request.end?.data)];
  const isFaithful = answered.every((value) => replied.includes(value));
  return isFaithful && (source?.displaced ?? source)?.serves === request ? undefined : relay;
}
