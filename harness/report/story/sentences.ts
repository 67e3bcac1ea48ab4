/** Tells an episode in one sentence: its cause, and the one or two effects that matter for the violation. */
import { dropReason, shortLabel } from '#harness/report/model/messages';
import { quantity } from '#kit/quantity';
import { type MessageNote, type OperationFacts, messageDetail } from '#harness/trace/facts';
import { printBatch } from '#harness/trace/printers';
import { type EventData, isAnswer } from '#harness/trace/vocabulary';
import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';

import {
  type Episode,
  type IndexedEvent,
  answerIn,
  callIn,
  eventsOfKind,
  inputText,
  namesKey,
  requestIn,
} from './episodes';
import { plainPut, plainRequest } from './plain-keys';
import { type Subject, capitalized, isField } from './subject';

/** The maximum numbers of characters of a list that is quoted from the trace, and of a single item. */
const QUOTED_MAX = 56;
const ITEM_MAX = 80;
const EFFECTS_MAX = 2;

/** @param ticks the number of ticks that the actor has had since the previous step */
export function sentenceFor(episode: Episode, subject: Subject, ticks: number): string {
  const effects = effectsIn(episode, subject).slice(0, EFFECTS_MAX);
  const { cause, actor, origin } = episode;
  switch (cause) {
    case 'request':
      return tellRequest(episode, subject);
    case 'call':
      return tellCall(episode, subject, effects, ticks);
    case 'delivery': {
      const message = origin && `${quotedMessage(origin.send.data, subject)} from ${origin.send.actor}`;
      return joined(`${actor} receives ${message ?? 'a message'}`, effects);
    }
    case 'unprompted': {
      const write = ownWrite(episode, subject);
      const isOnlyWrite = episode.changes.size + eventsOfKind(episode, 'send', 'attempt').length === 0;
      if (write !== undefined && isOnlyWrite)
        return joined(`${actor} has ${quotedBatch(write.data.batch, subject)} on its disk`, []);
      return joined(actor, effects.length === 0 ? ['writes to its disk'] : effects, ' ');
    }
    case 'loss': {
      const { why } = eventsOfKind(episode, 'drop')[0]!.data;
      return `A message from ${origin?.send.actor} is lost (${dropReason(why)}).`;
    }
    case 'crash':
      return tellCrash(episode);
    case 'restart':
      return joined(`${actor} starts again`, effects);
    case 'pause':
      return joined(`${actor} is paused`, []);
    case 'fault':
      return joined(inputText(episode), []);
  }
}

function joined(cause: string, effects: readonly string[], before = ', and '): string {
  const text =
    effects.length === 0
      ? cause
      : `${cause}${effects.length > 1 && before === ', and ' ? ', ' : before}${effects.join(' and ')}`;
  return `${capitalized(text)}.`;
}

function tellRequest(episode: Episode, subject: Subject): string {
  const answer = answerIn(episode);
  const call = `${episode.actor} calls ${quotedRequest(episode, subject)}`;
  const response = eventsOfKind(episode, 'send').findLast(({ data }) => data.to === episode.actor);
  const proposal = eventsOfKind(episode, 'state').findLast(({ data }) => 'proposals' in data)?.data.lastProposal;
  if (answer === undefined && response === undefined)
    return joined(call, [proposal === undefined ? 'waits' : `waits as proposal ${proposal.join('@')}`]);
  if (answer === undefined) return joined(call, [`${response!.actor} answers ${quoted(labelFor(response!))}`]);
  if (answer.outcome === 'unknown') return joined(call, ['gets no answer']);
  const got = `gets ${quoted(answerText(answer))}`;
  const write = ownWrite(episode, subject);
  const isUnsynced = write?.data.sync === false && subject.fields.length === 0;
  const put = plainPut(requestIn(episode), subject);
  if (isUnsynced && answer.is === 'ok' && put !== undefined && isAsRequested(write.data.batch, episode))
    return joined(`${write.actor} writes ${quoted(put)} without sync`, []);
  return joined(call, [isUnsynced ? `${got} without sync` : got]);
}

/** Whether a batch has only the put that the request asks for. */
function isAsRequested([operation, ...others]: readonly OperationFacts[] = [], request: Episode): boolean {
  const { family, keys, value } = requestIn(request);
  const isSamePlace = operation?.family === (family || DEFAULT_COLUMN_FAMILY) && namesKey(operation, keys?.[0]);
  return others.length === 0 && isSamePlace && operation.value === value;
}

export function quotedRequest(request: Episode, subject: Subject): string {
  return quoted(plainRequest(requestIn(request), subject) ?? inputText(request));
}

export function answerText({ value, result, outcome }: EventData['return']): string {
  return value ?? (result || outcome);
}

/** The write of an episode that the check rejects, or else the last one of the key, or else the last one. */
export function ownWrite(episode: Episode, { key, write, fields }: Subject): IndexedEvent<'write'> | undefined {
  const writes = eventsOfKind(episode, 'write');
  const ofKey = writes.filter(({ data }) => key === undefined || namesKey(data.batch, key));
  // A store writes Raft's state before it applies entries.
  return writes.find(({ index }) => index === write) ?? ofKey.at(fields[0] === 'raftState' ? 0 : -1);
}

function tellCall(episode: Episode, subject: Subject, effects: readonly string[], ticks: number): string {
  const { actor } = episode;
  const { what, method, fake, actorKind } = callIn(episode)!;
  if (fake !== undefined) return joined(`${actor} receives ${quotedMessage(fake, subject)} from ${fake.from}`, effects);
  if (method === 'tick')
    return joined(
      `${ticks > 1 ? `after ${ticks} more ticks` : 'at a tick'}, ${actor}`,
      effects.length === 0 ? ['does nothing'] : effects,
      ' ',
    );
  const calls = eventsOfKind(episode, 'call');
  const { input } = (calls.find((call) => subject.actors.includes(call.actor)) ?? calls[0]!).data;
  if (input !== undefined) return joined(`${quoted(what)} gets ${quoted(input, 2 * QUOTED_MAX)}`, effects.slice(0, 1));
  const called = quoted(what, effects.length > 1 ? QUOTED_MAX : 2 * QUOTED_MAX);
  return joined(`the test calls ${called}${actorKind === 'node' ? ` of ${actor}` : ''}`, effects, ', which ');
}

function tellCrash(episode: Episode): string {
  const { actor, data } = eventsOfKind(episode, 'crash')[0]!;
  const { lost = 0, survived = 0, keepsPower } = data;
  if (keepsPower === true) return joined(`the process of ${actor} ends`, []);
  if (lost === 0) return joined(`${actor} loses power`, []);
  const all = quantity(lost + survived, 'unsynced write');
  return joined(`${actor} loses power and ${survived === 0 ? '' : `${lost} of `}${all}`, []);
}

/** The effects of an episode as predicates, the most relevant first. */
function effectsIn(episode: Episode, subject: Subject): readonly string[] {
  const byDeed = {
    change: tellChanges(episode, subject),
    message: tellMessage(episode, subject),
    write: tellWrite(episode, subject),
    answer: tellResults(episode, subject),
  };
  const deeds = new Set([...subject.deeds, 'answer', 'message', 'change', 'write'] as const);
  return [...deeds].flatMap((deed) => byDeed[deed].slice(0, 1));
}

function tellChanges(episode: Episode, subject: Subject): readonly string[] {
  const [{ changes }, { fields, progressFields }] = [episode, subject];
  // A peer with a fake Raft node reports what the solution has done. Its other changes are those of the test.
  if (callIn(episode)?.actorKind === 'fake peer') return [];
  const term = changes.has('term') ? ` in term ${changes.get('term')}` : '';
  const standing = changes.has('role') ? [`becomes ${changes.get('role')}${term}`] : [];
  const others = fields
    .filter((field) => !['role', 'timer'].includes(field))
    .flatMap((field) => [...changes].filter(([name]) => isField(name, field, subject)))
    .map(
      ([name, value]) =>
        `sets ${progressFields.has(name) ? `the progress of ${name}` : name} to ${quoted(value || 'none')}`,
    );
  return fields.slice(0, 2).includes('role') ? [...standing, ...others] : [...others, ...standing];
}

function tellMessage(episode: Episode, subject: Subject): readonly string[] {
  const send = chosenMessage(episode, subject);
  if (send === undefined) return [];
  const { to, type } = send.data;
  const isReply = isAnswer(type) && to === (callIn(episode)?.fake?.from ?? episode.origin?.send.actor);
  return [
    isReply
      ? `answers ${quoted(messageText(send.data, subject) || type)}`
      : `sends ${quotedMessage(send.data, subject)} to ${to}`,
  ];
}

/** The last message of an episode that goes to an actor that the violation is about, or else its last message. */
export function chosenMessage(episode: Episode, { actors }: Subject): IndexedEvent<'send' | 'attempt'> | undefined {
  const sends = eventsOfKind(episode, 'send', 'attempt');
  return sends.findLast(({ kind, data }) => kind === 'attempt' || actors.includes(data.to)) ?? sends.at(-1);
}

function tellWrite(episode: Episode, subject: Subject): readonly string[] {
  const write = ownWrite(episode, subject);
  if (write === undefined) return [];
  return [`writes ${quotedBatch(write.data.batch, subject)}${write.data.sync === true ? '' : ' without sync'}`];
}

function tellResults(episode: Episode, subject: Subject): readonly string[] {
  // If the batch is written in the same step, the write tells its operations.
  const isWritten = ownWrite(episode, subject) !== undefined;
  return eventsOfKind(episode, 'result')
    .filter(({ data: { name = subject.call } }) => subject.call === undefined || name === subject.call)
    .filter(({ data }) => !isWritten || data.batch === undefined)
    .flatMap(({ data: { deed, content, batch } }) =>
      content === undefined || deed === 'calls'
        ? []
        : `${deed} ${batch ? quotedBatch(batch, subject) : quoted(content)}`,
    )
    .reverse();
}

function quotedMessage(message: Partial<MessageNote> & { type: string }, subject: Subject): string {
  const rest = messageText(message, subject);
  return quoted(rest === '' ? message.type : `${message.type}${needsTerm(subject) ? ',' : ':'} ${rest}`);
}

function messageText(message: Partial<MessageNote>, subject: Subject): string {
  return message.term === undefined || needsTerm(subject) ? messageDetail(message) : (message.content ?? '');
}

/** The term of a message is left out unless the violation is about terms. */
function needsTerm({ fields, rejects }: Subject): boolean {
  return fields.includes('term') || rejects === 'message';
}

/** The label of a message's arrow. */
export function labelFor({ data }: IndexedEvent<'send' | 'attempt'>): string {
  return data.value ?? shortLabel(data);
}

/** A long batch keeps the operations that have the entry or the key that the violation is about. */
function quotedBatch(batch: readonly OperationFacts[] = [], { key, index }: Subject): string {
  const narrowed = (all: typeof batch, isWanted: (operation: OperationFacts) => boolean): typeof batch =>
    printBatch(all).length > QUOTED_MAX && all.some(isWanted) ? all.filter(isWanted) : all;
  const ofEntry = narrowed(batch, (each) => index !== undefined && each.verb === 'put' && each.index === index);
  return quoted(printBatch(narrowed(ofEntry, (each) => namesKey(each, key))));
}

/** Quotes a text of the trace. A long text is cut, if possible at a semicolon. */
export function quoted(value: string, length = QUOTED_MAX): string {
  const text = value.replaceAll('`', "'");
  const end = text.length > length ? Math.max(text.lastIndexOf('; ', length), text.indexOf('; ')) : -1;
  return `\`${clipped(end > 0 ? `${text.slice(0, end)}; …` : text, Math.max(length + '; …'.length, ITEM_MAX))}\``;
}

export function clipped(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).trimEnd()}…`;
}
