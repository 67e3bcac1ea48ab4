/** Tells a reaction in one short sentence: its cause, and the effects that matter for the violation. */
import { isClientActor } from '#harness/report/model/event-data';
import type { ReportFault } from '#harness/report/report-data';
import { SENTENCE_MAX } from '#harness/report/story/story';
import { quantity } from '#kit/quantity';

import { isNeverProposed, tellApplied, tellRestored } from './commands';
import { answerText, deedsOf, plainWrite, quotedMessage } from './deeds';
import { REPETITIONS_MIN, isRepeatedBy, latencyOf } from './deliveries';
import { plainRequest } from './plain-keys';
import {
  type Reaction,
  callIn,
  callerOf,
  crossingIn,
  eventsOfKind,
  inputText,
  isFault,
  requestIn,
  targetOf,
} from './reactions';
import { isRelayed } from './relays';
import type { Subject } from './subject';
import { tellTimes } from './summaries';
import type { Deed, Telling } from './telling';
import { capitalized, listed, nodeWord, quoted } from './wording';

/** The number of characters in a line of a step in the terminal. */
const LINE_MAX = 75;

/** A step names its time if it is this long after the step before it. That is several round trips. */
const LONG_GAP_MICROS = 25_000;

/** The number of keys that the step of a start names. */
const KEYS_MAX = 3;

/**
 * A sentence leaves out minor effects until it fits a line. If it is still too long, it calls messages and batches by
 * their names. But a step whose values may decide the failure can take two lines.
 */
export function sentenceFor(reaction: Reaction, telling: Telling): string {
  const silence = reaction === telling.lastWord ? ' It sends nothing afterwards.' : '';
  const tell = (brevity: number, isShort: boolean): string => {
    const brief = { ...telling, brevity };
    const deeds = deedsOf(reaction, brief).filter(({ isNeeded }, i) => isNeeded || (!isShort && i < 2));
    return `${capitalized(tellTime(reaction, telling) + tellReaction(reaction, deeds, brief))}.${silence}`;
  };
  const { focus, subject } = telling;
  const isDeciding = subject.level.quotesData || reaction === focus?.clause || reaction === focus?.culprit;
  const [deed] = isDeciding || telling.remarks?.has(reaction) ? [] : deedsOf(reaction, telling);
  const isMessage = reaction.cause === 'delivery' || callIn(reaction)?.fake !== undefined;
  if (isMessage && deed?.impliesCause === true) return `${capitalized(reaction.node)} ${deed.text}.`;
  const [whole, ...shorter] = [tell(0, false), tell(0, true), tell(1, true), tell(2, true)];
  const fitting = [whole, ...shorter.slice(0, isDeciding ? 1 : 2)].find(({ length }) => length <= LINE_MAX);
  const room = isDeciding && !focus?.clause ? SENTENCE_MAX : 2 * LINE_MAX;
  return fitting ?? shorter.slice(isDeciding ? 0 : 1).find(({ length }) => length <= room) ?? shorter[2];
}

function tellTime(reaction: Reaction, { told, subject }: Telling): string {
  const { cause, at, loss, events } = reaction;
  const isAfterGap = at - (told[told.indexOf(reaction) - 1]?.at ?? at) >= LONG_GAP_MICROS;
  const isTimed = cause === 'timer' || cause === 'pause' || (isAfterGap && cause !== 'apply' && cause !== 'restore');
  return (subject.level.tellsTimes && isTimed) || loss !== undefined ? `at ${inMs(loss ? events[0]!.at : at)}, ` : '';
}

function inMs(micros: number): string {
  return `${Math.round(micros / 1000)} ms`;
}

function tellReaction(reaction: Reaction, deeds: readonly Deed[], telling: Telling): string {
  const { cause, node, input, resumedAt, planned, events } = reaction;
  const effects = deeds.toSorted((left, right) => left.index - right.index).map(({ text }) => text);
  const isOfClient = input !== undefined && isClientActor(input.send.actor) && input.by.cause === 'request';
  const message = isOfClient
    ? quotedRequest(input.by, telling.subject)
    : input
      ? quotedMessage(input.send.data, telling)
      : 'a message';
  const sender = input?.send.actor ?? `another ${nodeWord(node)}`;
  switch (cause) {
    case 'request':
      return tellRequest(reaction, effects, telling);
    case 'call':
      return tellCall(reaction, effects, telling);
    case 'delivery': {
      const remark = tellRemark(reaction, telling);
      const { isDelayed, isReplaced } = input?.send.data ?? {};
      const byTest = isReplaced || isDelayed ? ` (the test has ${isReplaced ? 'changed' : 'delayed'} it)` : '';
      const isSilent = telling.deadEnds?.includes(reaction) && reaction.group === undefined && effects.length === 0;
      const silence = tellSilence(reaction, telling);
      const role = reaction.isLeader === false ? ', which does not lead,' : '';
      const arrival = `${node}${role} receives ${message} from ${sender}${remark}${byTest}`;
      if (effects.length === 0 && isNeverProposed(reaction, telling))
        return joined(arrival, ['proposes nothing']) + silence;
      return joined(arrival, isSilent && silence === '' ? ['sends nothing'] : effects) + silence;
    }
    case 'apply':
      return joined(tellApplied(reaction, telling), effects);
    case 'restore':
      return tellRestored(reaction, telling);
    case 'lead':
    case 'follow': {
      const { term, region } = crossingIn(reaction, cause)!;
      return `${node} leads ${region === undefined ? '' : `region ${region} in `}term ${term}`;
    }
    case 'timer':
      return `${node} ${listed(effects) || 'runs'}`;
    case 'start':
      return joined(
        `${node} starts${events[0]!.kind === 'start' && events[0]!.data.incarnation! > 1 ? ' again' : ''}`,
        effects.length > 0 ? effects : tellReads(reaction),
      );
    case 'loss':
      return tellLoss(reaction, `${message} from ${sender} to ${node}`) + tellSilence(reaction, telling);
    case 'crash':
      return `${tellCrash(reaction, telling)}${tellRestart(reaction, telling)}`;
    case 'pause':
      return `${node} is paused${resumedAt === undefined ? '' : ` until ${inMs(resumedAt)}`}`;
    case 'fault':
      return planned === undefined ? inputText(reaction) : tellPlanned(planned, resumedAt, telling);
    case 'heal':
      return 'the partition heals';
  }
}

function tellLoss(loss: Reaction, what: string): string {
  const { byTest, why } = eventsOfKind(loss, 'drop')[0]!.data;
  if (byTest === true) return `the test drops ${what}`;
  if (why === 'receiver down') return `${what} is lost, because that ${nodeWord(loss.node)} is down`;
  return `${what} is lost${why === 'cut' ? ' in a partition' : ''}`;
}

function joined(cause: string, effects: readonly string[]): string {
  return effects.length === 0 ? cause : `${cause},${effects.length === 1 ? ' and' : ''} ${listed(effects)}`;
}

export function quotedRequest(request: Reaction, subject: Subject): string {
  return quoted(plainRequest(requestIn(request), subject) ?? inputText(request));
}

function tellRequest(request: Reaction, effects: readonly string[], telling: Telling): string {
  const { subject, told, focus } = telling;
  const { node, answer, end, loss } = request;
  const write = plainWrite(request, telling);
  if (write !== undefined) return `${node} writes ${quoted(write)} without sync`;
  const target = targetOf(request);
  const isNamed = target !== undefined && (subject.level.opensRequests || effects.length > 0 || loss !== undefined);
  const call = `${callerOf(request)} calls ${quotedRequest(request, subject)}${isNamed ? ` on ${target}` : ''}`;
  if (end?.data.outcome === 'refused' && subject.level.opensRequests) return `${call}, which is down or starting`;
  const which = effects.length === 0 ? call : `${call}, which ${listed(effects)}`;
  // A lost answer is told with its request, unless another step sends it.
  if (loss !== undefined && (loss.input!.by === request || !told.includes(loss.input!.by)))
    return `${which}, but ${tellLoss(loss, request.input ? 'the answer' : 'the request')}`;
  // Another step tells the answer.
  if (answer?.by === request ? effects.length > 0 : request === focus?.request || told.includes(answer?.by as Reaction))
    return which;
  if (end?.data.outcome === 'unknown') return `${which}, and gets no answer`;
  const andThen = subject.level.opensRequests && isRelayed(request) ? ', and later' : ', and';
  if (end !== undefined && end.index <= (focus?.end ?? Infinity) + 2)
    return `${which}${effects.length > 0 ? '. It later' : andThen} gets ${quoted(answerText(end.data))}`;
  if (answer?.by === request) return `${which}, and ${node} answers ${quoted(answerText(answer.send.data))}`;
  return effects.length === 0 ? `${which}, and waits` : which;
}

function tellCall(call: Reaction, effects: readonly string[], telling: Telling): string {
  const { subject, told, all, brevity = 0 } = telling;
  const { what, method, fake, actorKind, isSentence } = callIn(call)!;
  if (isSentence) return actorKind === 'node' && effects.length > 0 ? `${what}, and it ${listed(effects)}` : what;
  if (fake !== undefined)
    return joined(`${call.node} receives ${quotedMessage(fake, telling)} from ${fake.from}`, effects);
  if (method === 'tick') {
    const since = told[told.indexOf(call) - 1]?.index ?? call.index;
    const isTick = (each: Reaction): boolean => each.node === call.node && callIn(each)?.method === 'tick';
    const ticks = all.filter((each) => each.index > since && each.index <= call.index && isTick(each)).length;
    const when = ticks > 1 ? `after ${ticks} more ticks` : 'at a tick';
    return `${when}, ${call.node} ${listed(effects) || 'sends nothing'}`;
  }
  const calls = eventsOfKind(call, 'call');
  const { actor, data: note } = calls.find((each) => subject.actors.includes(each.actor)) ?? calls[0]!;
  if (note.input !== undefined && brevity < 2) {
    const hasOtherPeer = told.some((each) => each.node !== call.node && callIn(each)?.actorKind === 'fake peer');
    return joined(`${quoted(what)}${hasOtherPeer ? ` of ${actor}` : ''} gets ${quoted(note.input)}`, effects);
  }
  const owner = actorKind === 'node' ? ` of ${call.node}` : '';
  const called = `the test calls ${quoted(brevity < 2 ? what : (method ?? what))}${owner}`;
  // A test may note a result as a sentence, without facts.
  const { data } = eventsOfKind(call, 'result').at(-1) ?? {};
  const isPlain = data !== undefined && data.content === undefined && (data.deed ?? 'returns') === 'returns';
  return `${called}${effects.length === 0 ? '' : `, which ${listed(effects)}`}${isPlain ? `: ${data.what}` : ''}`;
}

function tellRemark(reaction: Reaction, telling: Telling): string {
  const { remarks, told, all, subject } = telling;
  const remark = remarks?.get(reaction);
  if (remark === 'late') return `, ${inMs(latencyOf(reaction))} after it was sent`;
  if (remark === 'held') return `, but is paused until ${inMs(reaction.resumedAt!)}`;
  if (remark === 'overtaken') return ' after a newer message';
  if (remark === 'duplicate') return ' again';
  const times = subject.level.quotesData ? all.filter((each) => isRepeatedBy(each, reaction)).length + 1 : 1;
  if (times > REPETITIONS_MIN) return tellTimes(times, telling);
  return told.some((each) => isRepeatedBy(each, reaction)) ? ' once more' : '';
}

function tellSilence(reaction: Reaction, { silence }: Telling): string {
  if (silence?.last !== reaction) return '';
  const reply = reaction.cause === 'loss' ? '' : 'gets no reply, and ';
  return `. ${capitalized(silence.from)} ${reply}sends nothing to ${silence.to} afterwards`;
}

/** The keys that a start has read from the disk, in its order, and one that it has missed. */
function tellReads(start: Reaction): string[] {
  const records = eventsOfKind(start, 'get', 'next').flatMap(({ data }) => data.stored ?? []);
  const keysOf = (isFound: boolean): string[] => [
    ...new Set(records.flatMap(({ keys = [], value }) => ((value !== undefined) === isFound ? keys.map(quoted) : []))),
  ];
  const [found, [missed]] = [keysOf(true), keysOf(false)];
  const more = found.length > KEYS_MAX ? [`${found.length - KEYS_MAX} more`] : [];
  return [
    ...(missed === undefined ? [] : [`finds no ${missed}`]),
    ...(found.length === 0 ? [] : [`reads ${listed([...found.slice(0, KEYS_MAX), ...more])}`]),
  ];
}

function tellCrash(crash: Reaction, { told }: Telling): string {
  const { lost = 0, survived = 0, inFlightSurvived = 0, keepsPower } = eventsOfKind(crash, 'crash')[0]!.data;
  if (keepsPower === true) return `the process of ${crash.node} ends`;
  const unfinished =
    crash.interrupted!.filter((each) => eventsOfKind(each, 'write').length > 0).length - inFlightSurvived;
  const unsynced = `${survived === 0 ? '' : `${lost} of `}${quantity(lost + survived, 'unsynced write')}`;
  if (lost > 0) return `${crash.node} loses power and ${unsynced}`;
  const isTold = unfinished > 0 && crash.interrupted!.some((each) => told.includes(each));
  return `${crash.node} loses power${isTold ? ` and ${quantity(unfinished, 'unfinished write')}` : ''}`;
}

/** The start after a crash, with the fields of the node's description that have changed, or else its reads. */
function tellRestart({ restart }: Reaction, { subject, told, focus }: Telling): string {
  if (restart === undefined || !subject.level.tellsTimes || told.includes(restart)) return '';
  const changed = [...restart.changes]
    .filter(([name, value]) => ![value, ''].includes(restart.before.get(name)!))
    .slice(-2);
  const fields = changed.map(
    ([name, value]) => `${name} ${quoted(value || 'none')} (was ${quoted(restart.before.get(name)!)})`,
  );
  const start = `. It starts again at ${inMs(restart.at)}`;
  // A member of a group gets its state back only after its start.
  if (fields.length > 0 && restart.group === undefined) return `${start} with ${listed(fields)}`;
  const actsLater = told.some((each) => each.node === restart.node && each.index > restart.index && !isFault(each));
  return joined(start, actsLater || focus?.nodes.includes(restart.node) ? tellReads(restart) : []);
}

/** A partition lists every client on its side. Those that the story does not mention would bury the nodes. */
function tellPlanned(
  { label, actors, others }: ReportFault,
  end: number | undefined,
  { told, subject, focus }: Telling,
): string {
  const until = end !== undefined && subject.level.tellsTimes ? ` until ${inMs(end)}` : '';
  if (others === undefined) return label + until;
  const mentioned = new Set([...subject.actors, ...[...told, focus?.request ?? []].flat().map(callerOf)]);
  const named = (side: readonly string[]): string[] =>
    side.filter((name, i) => i === 0 || !isClientActor(name) || mentioned.has(name));
  const side = named(actors);
  const isGroup = side.filter((name) => !isClientActor(name)).length > 1;
  const rest = others.length === 0 ? (isGroup ? ' from the rest' : '') : ` from ${listed(named(others))}`;
  return `${listed(side)} ${side.length > 1 ? 'are' : 'is'} cut off${rest}${until}`;
}
