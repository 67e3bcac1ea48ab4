/** Tells a reaction in one sentence, with the arrows of the message that it gets and of one that it sends. */
import { isClientActor } from '#harness/report/model/event-data';
import { type IndexedEvent, eventsOfKind } from '#harness/report/story/episodes';
import { clipped, quoted } from '#harness/report/story/sentences';
import { capitalized } from '#harness/report/story/subject';
import { SENTENCE_MAX, type Step, type StoryMessage } from '#harness/story/story';
import { quantity } from '#kit/quantity';

import { type Remark, latencyOf, textOnLink } from './deliveries';
import { type Reaction, contentOf, earlySend, isEarly } from './reactions';

type Send = IndexedEvent<'send'>;

const LABEL_MAX = 28;

/** A step names its time if it is this long after the step before it. That is several round trips. */
const LONG_GAP_MICROS = 25_000;

/** What a step needs to know about the rest of the story. */
export interface Context {
  readonly told: readonly Reaction[];
  readonly remarks: ReadonlyMap<Reaction, Remark>;
  /** The reaction at which a call without an answer has stopped. */
  readonly deadEnd: Reaction | undefined;
  /** Whether a write is told without its value. */
  readonly isBrief?: boolean;
}

export function tellReaction(reaction: Reaction, context: Context): Step {
  const { cause, input, index } = reaction;
  const sent = cause === 'crash' ? undefined : chosenSends(reaction, context)[0];
  const fault = { crash: 'power fails', pause: 'paused' }[cause as string];
  const tell = (isBrief: boolean): string =>
    `${capitalized(`${tellTime(reaction, context)}${sentenceFor(reaction, { ...context, isBrief })}`)}.`;
  return {
    say: clipped(tell(tell(false).length > SENTENCE_MAX), SENTENCE_MAX),
    messages: [
      ...(input === undefined ? [] : [{ ...arrowFor(input.send), ...(cause === 'loss' && { is: 'lost' as const }) }]),
      ...(sent === undefined ? [] : [arrowFor(sent)]),
    ],
    ...(fault !== undefined && { fault }),
    event: index,
  };
}

export function arrowFor(send: Send): StoryMessage {
  const { type, to } = send.data;
  const label = isClientActor(to) ? answerIn(send) : contentOf(send);
  return { from: send.actor, to, label: clipped(label || type, LABEL_MAX) };
}

function answerIn({ data: { summary = '', content = summary } }: Send): string {
  return content;
}

function tellTime({ cause, index, at }: Reaction, { told }: Context): string {
  const previous = told.findLast((each) => each.index < index);
  const isAfterGap = previous !== undefined && at - previous.at >= LONG_GAP_MICROS;
  return cause === 'timer' || cause === 'pause' || isAfterGap ? `at ${inMs(at)}, ` : '';
}

function inMs(micros: number): string {
  return `${Math.round(micros / 1000)} ms`;
}

function sentenceFor(reaction: Reaction, context: Context): string {
  const { cause, node, input, resumedAt } = reaction;
  const deeds = effectsOf(reaction, context);
  const effects = listed(deeds);
  const then = deeds.length === 0 ? '' : `,${deeds.length === 1 ? ' and' : ''} ${effects}`;
  const message = input === undefined ? 'a message' : quoted(contentOf(input.send));
  const sender = input?.send.actor ?? 'another node';
  const [start, drop] = [eventsOfKind(reaction, 'start')[0]?.data, eventsOfKind(reaction, 'drop')[0]?.data];
  switch (cause) {
    case 'request':
      return `${sender} calls ${message} on ${node}${effects && `, which ${effects}`}`;
    case 'delivery': {
      const remark = tellRemark(reaction, context.remarks.get(reaction));
      const delay = input?.send.data.isDelayed === true ? ' (the test has delayed it)' : '';
      const arrival = `${node} receives ${message} from ${sender}`;
      if (reaction !== context.deadEnd || deeds.length > 0) return `${arrival}${remark}${delay}${then}`;
      return `${arrival}${remark || tellRepetition(reaction, context)}${delay}, and sends nothing`;
    }
    case 'timer':
      return `${node} ${effects || 'runs'}`;
    case 'start':
      return `${node} starts${(start?.incarnation ?? 1) > 1 ? ' again' : ''}${then}`;
    case 'loss':
      if (drop?.byTest === true) return `the test drops ${message} from ${sender} to ${node}`;
      return `${message} from ${sender} to ${node} is lost${LOSSES[drop!.why] ?? ''}`;
    case 'crash':
      return `${node} loses power${tellLostWrites(reaction)}${tellRecovery(reaction)}`;
    case 'pause':
      return `${node} is paused${resumedAt === undefined ? '' : ` until ${inMs(resumedAt)}`}`;
  }
}

function tellRemark(reaction: Reaction, remark: Remark | undefined): string {
  if (remark === 'late') return ` ${inMs(latencyOf(reaction))} after it was sent`;
  if (remark === 'held') return `, but is paused until ${inMs(reaction.resumedAt!)}`;
  if (remark === 'overtaken') return ' after a newer message';
  return remark === 'duplicate' ? ' again' : '';
}

function tellRepetition({ index, input }: Reaction, { told }: Context): string {
  const isSame = (other: Reaction): boolean =>
    other.cause === 'delivery' && other.input !== undefined && textOnLink(other.input.send) === textOnLink(input!.send);
  return told.some((other) => other.index < index && isSame(other)) ? ' once more' : '';
}

const LOSSES: Readonly<Record<string, string>> = {
  cut: ' in a partition',
  'receiver down': ', because that node is down',
};

function tellLostWrites(crash: Reaction): string {
  const lost = crash.interrupted.length - (eventsOfKind(crash, 'crash')[0]!.data.inFlightSurvived ?? 0);
  return lost > 0 ? `, and with it ${quantity(lost, 'unfinished write')}` : '';
}

/** The restart after a crash, with the fields of the node's description that have changed. */
function tellRecovery({ recovery }: Reaction): string {
  if (recovery === undefined) return '';
  const { before, start } = recovery;
  const changed = [...start.changes].filter(([name, value]) => name in before && value !== String(before[name]));
  const fields = changed.map(([name, value]) => `${name} ${quoted(value)} (was ${quoted(String(before[name]))})`);
  return `. It starts again at ${inMs(start.at)}${fields.length === 0 ? '' : ` with ${listed(fields)}`}`;
}

/** The last write (or else a change of the description), a message and an answer, in the order of the run. */
function effectsOf(reaction: Reaction, context: Context): string[] {
  const write = eventsOfKind(reaction, 'write').at(-1);
  const [change] = write === undefined ? reaction.changes : [];
  const sends = chosenSends(reaction, context);
  const answer = eventsOfKind(reaction, 'send').find(({ data }) => isClientActor(data.to));
  const effects = reaction.events.flatMap((event) => {
    if (event === write) return [tellWrite(write, context)];
    if (event !== answer && event !== sends[0]) return [];
    const told = event === answer ? tellAnswer(reaction, answer) : tellSends(reaction, sends);
    return [`${told}${isEarly(reaction, event) ? ' before the write is durable' : ''}`];
  });
  return change === undefined ? effects : [`sets ${change[0]} to ${quoted(change[1] || 'none')}`, ...effects];
}

function tellWrite({ data: { batch = [] } }: IndexedEvent<'write'>, { isBrief = false }: Context): string {
  const records = batch.map(({ keys, value }) =>
    isBrief || value === undefined ? keys?.[0] : `${keys?.[0]}=${value}`,
  );
  return `${batch[0]?.verb === 'delete' ? 'deletes' : 'writes'} ${quoted(records.join('; '))}`;
}

function tellAnswer({ cause }: Reaction, send: Send): string {
  return `answers ${cause === 'request' ? '' : `${send.data.to} with `}${quoted(answerIn(send))}`;
}

function tellSends({ input }: Reaction, sends: readonly Send[]): string {
  const content = contentOf(sends[0]!);
  const receivers = new Set(sends.map(({ data }) => data.to));
  const to = receivers.size > 1 ? quantity(receivers.size, 'node') : sends[0]!.data.to;
  return input !== undefined && content === contentOf(input.send)
    ? `forwards it to ${to}`
    : `sends ${quoted(content)} to ${to}`;
}

/** The message of a reaction that the story follows, or else its first one, and then those with the same content. */
function chosenSends(reaction: Reaction, { told }: Context): Send[] {
  const sends = eventsOfKind(reaction, 'send');
  const followed = told.findLast(({ input }) => input?.by === reaction)?.input?.send;
  const first = followed ?? earlySend(reaction) ?? sends[0];
  if (first === undefined) return [];
  return [first, ...sends.filter((send) => send.data.to !== first.data.to && contentOf(send) === contentOf(first))];
}

function listed(items: readonly string[]): string {
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}
