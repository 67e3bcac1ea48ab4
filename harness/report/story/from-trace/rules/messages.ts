/** The rules of evidence that know no protocol, and follow its messages. */
import { valuesOf } from '../focus';
import { type Reaction, contentOf, earlySend, eventsOfKind, isFault, requestIn, textsIn } from '../reactions';
import { type Rule, type Rules, SHORT_STORY, narrowed } from './cause-search';
import { trailOf } from './value-trail';
import { findDeadEnds } from './waits';

/** The search follows this many messages before it looks for other evidence. It continues if steps are left. */
const NEAR_CAUSES = 2;

/** What a client has asked for or was promised, and has not got. */
export const EXPECTATIONS: Rules = {
  'the request or the question without an answer, and where its effects end': (search, _chosen, silence) => {
    const { unanswered } = search;
    const last = silence?.last;
    // The last loss of a message says more than the first.
    const ends = unanswered?.ends().filter((end) => end?.cause !== 'loss' || last?.cause !== 'loss') ?? [];
    return [unanswered?.request, last, ...ends, ...findDeadEnds(search)];
  },
  'the step that has first had the expected value, such as the answer that has promised it': (search) => {
    const { onTopic, past, unanswered } = search;
    const { missed, topic } = search.focus;
    if (trailOf(search).lost?.value !== undefined) return [];
    const isPromise = (each: Reaction): boolean =>
      textsIn(each.end?.data).some((value) => missed.includes(value)) &&
      topic.slice(0, 1).every((value) => textsIn(requestIn(each)).includes(value));
    const having = topic.length > 0 ? onTopic.filter((each) => !isFault(each) && hasAny(each, missed)) : [];
    const first = narrowed(having, ({ node }) => node === search.nodes[0]).at(-1);
    return unanswered === undefined ? [past.find(isPromise)?.answer?.by ?? first] : [];
  },
  'the step that has first sent the wrong value': ({ focus: { culprit, source = culprit, found, topic } }) => {
    const isWrong = (value: string): boolean => found.includes(value) && !topic.includes(value);
    let origin = source;
    while (origin?.cause === 'delivery' && textsIn(origin.input?.send.data).some(isWrong)) origin = origin.input!.by;
    return origin === source ? [] : [origin];
  },
};

/** What has led to the proofs, the strongest first. */
export const MESSAGES: Rules = {
  'the way to the end of a request without an answer': ({ unanswered }) =>
    unanswered?.pathTo(
      unanswered.ends().find((end) => end?.input !== undefined),
      NEAR_CAUSES,
    ) ?? [],
  'the sender of the message that has caused the wrong answer': ({ focus: { source } }) =>
    source?.cause === 'delivery' && source.input?.by.node !== source.serves?.node ? [source.input?.by] : [],
  'the last changes of the nodes': withoutTrail((search) => search.nodes.map((node) => search.lastChange(node))),
  'a call that a crashed node has answered like a write, without writing': (search, chosen) => {
    const calls = search.earlier.filter(({ cause, answer }) => cause === 'request' && answer !== undefined);
    const writes = (each: Reaction): boolean => eventsOfKind(each, 'write').length > 0;
    const answerOf = ({ end }: Reaction): string => textsIn(end?.data).join('\n');
    const acknowledgements = new Set(calls.filter(writes).map(answerOf));
    const isUnwritten = (each: Reaction): boolean =>
      each.answer!.by === each &&
      !writes(each) &&
      textsIn(requestIn(each)).length > 0 &&
      acknowledgements.has(answerOf(each));
    return search
      .faultsAround(chosen)
      .map(
        ({ restart }) =>
          restart &&
          calls.find((each) => each.node === restart.node && each.index < restart.index && isUnwritten(each)),
      );
  },
  'what has disturbed the updates': ({ updates }) => updates.flatMap((each) => each.disturbances()),
  'a message that the test has changed, or has let another one overtake': ({ onTopic, remarks }) => [
    onTopic.find((each) => each.input?.send.data.isReplaced),
    onTopic.find((each) => each.input?.send.data.isDelayed && remarks.get(each) === 'overtaken'),
  ],
  'a message out of order at the node that has caused the violation': (search) => {
    const [sender] = search.causesOf(search.focus.culprit);
    const disorder =
      sender && search.previous(sender, (each) => ['duplicate', 'overtaken'].includes(search.remarks.get(each)!));
    return disorder === undefined ? [] : [sender, disorder];
  },
  'the messages that have overtaken others': ({ all, remarks }, chosen) =>
    chosen.filter((late) => remarks.get(late) === 'overtaken').map((late) => all.find((each) => overtakes(each, late))),
  'a message sent before a write that a crash has hit': ({ past, onTopic }) => {
    const isEarly = (each: Reaction): boolean => onTopic.includes(each) && earlySend(each) !== undefined;
    const crash = past.find(({ cause, interrupted }) => cause === 'crash' && interrupted!.some(isEarly));
    return [crash?.interrupted!.findLast(isEarly), crash];
  },
  'losses on the way to the nodes': (search) =>
    search.nodes.flatMap((node) => {
      const losses = search.lossesTo(node);
      // Without a topic, the first loss may be that of any message.
      return [losses[0], search.focus.topic.length > 0 ? losses.at(-1) : undefined];
    }),
  'the senders of lost messages': (_search, chosen, silence) =>
    chosen.map((each) => (each.cause === 'loss' && each !== silence?.last ? each.input?.by : undefined)),
  'the last inputs of the nodes': withoutTrail(({ starts }) => starts),
  'the senders of the inputs': withoutTrail(({ chains }) => chains.map(([sender]) => sender)),
  'what a node did before its crash': withoutTrail((search, chosen) =>
    search.faultsAround(chosen).flatMap((fault) => (fault.cause === 'crash' ? [search.previous(fault)] : [])),
  ),
  'messages that disagree, such as the only vote against': withoutTrail((search, chosen) =>
    chosen.map((each) => search.previous(each, (other) => disagree(each, other))),
  ),
};

/** What helps to follow the story, if it has room. */
export const MESSAGE_CONTEXT: Rules = {
  'near causes': withoutTrail(({ chains }) => chains.flatMap((chain) => chain.slice(0, NEAR_CAUSES))),
  'losses on the way to other nodes': (search, chosen) => chosen.map(({ node }) => search.lossesTo(node)[0]),
  'distant causes': withoutTrail(({ chains, updates }) => [...updates.map(({ request }) => request), ...chains.flat()]),
  'the past of a short story': (search, chosen) =>
    chosen.length < SHORT_STORY ? chosen.map((each) => search.previous(each)) : [],
};

/** A search among all recent messages would only add noise to a story that has followed its value. */
function withoutTrail(rule: Rule): Rule {
  return (search, chosen, silence) => (trailOf(search).isVisible ? [] : rule(search, chosen, silence));
}

function hasAny(reaction: Reaction, values: readonly string[]): boolean {
  return values.some((value) => valuesOf(reaction).has(value));
}

/** Whether two messages of one type arrive with different contents. */
function disagree({ cause, input }: Reaction, { input: other }: Reaction): boolean {
  if (cause !== 'delivery' || input === undefined || other === undefined) return false;
  return input.send.data.type === other.send.data.type && contentOf(input.send) !== contentOf(other.send);
}

function overtakes({ cause, node, input }: Reaction, late: Reaction): boolean {
  const [own, old] = [input?.send, late.input!.send];
  const isOnLink = cause === 'delivery' && node === late.node && own?.actor === old.actor;
  return isOnLink && own.index > old.index && contentOf(own) !== contentOf(old);
}
