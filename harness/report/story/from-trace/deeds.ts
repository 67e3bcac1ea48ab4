/** A **deed** is one effect of a reaction, told as a predicate: `appends 2@1`, `answers client 1 with "ok"`. */
import { isClientActor } from '#harness/report/model/event-data';
import { type MessageNote, type OperationFacts, messageDetail } from '#harness/trace/facts';
import { printBatch } from '#harness/trace/printers';
import { isAnswer, messageFamily } from '#harness/trace/vocabulary';
import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import { quantity } from '#kit/quantity';

import { tellProposal, tellReplicatedChange } from './commands';
import { wordsIn } from './focus';
import { plainPut } from './plain-keys';
import {
  type IndexedEvent,
  type Reaction,
  callIn,
  contentOf,
  earlySend,
  eventsOfKind,
  isElection,
  namesKey,
  requestIn,
} from './reactions';
import { handledBy, isRelayed, questionOf } from './relays';
import { type Subject, isField } from './subject';
import { nameRecords, tellLog } from './summaries';
import type { Deed, Telling } from './telling';
import { nodeWord, quoted } from './wording';

/** The number of characters up to which a batch is quoted. */
const BATCH_MAX = 56;

type Send = IndexedEvent<'send' | 'attempt'>;

/** The effects of a reaction, the most relevant first. */
export function deedsOf(reaction: Reaction, telling: Telling): Deed[] {
  const { subject, focus } = telling;
  // What a store does for a request is its routine, unless that is the mistake.
  const isPlain = reaction.cause === 'request' && !subject.level.opensRequests && reaction !== focus?.clause;
  if (isPlain && !(telling.showsSync && isUnsynced(reaction))) return [];
  // A clerk only passes its request on, and other steps tell what becomes of it.
  const isPassedOn = isRelayed(reaction) || telling.all.some(({ serves, group }) => serves === reaction && group);
  if (reaction.cause === 'request' && subject.level.opensRequests && reaction.group === undefined && isPassedOn)
    return [];
  const byKind = { change: tellChange, message: tellMessage, write: tellWrite, answer: tellAnswer };
  const first = isElection(reaction) ? (['change'] as const) : [];
  const kinds = new Set([...first, ...subject.deeds, 'answer', 'message', 'change', 'write'] as const);
  return [...[...kinds].map((kind) => byKind[kind](reaction, telling)), tellProposal(reaction, telling)]
    .filter((deed) => deed !== undefined)
    .map((deed, i) => ({ ...deed, isNeeded: deed.isNeeded === true || i === 0 }));
}

/** The fields of a node whose labels would be unclear in a sentence. */
const FIELD_NAMES = new Map([
  ['change', 'the pending membership change'],
  ['transfer', 'the transfer'],
]);

function tellChange(reaction: Reaction, telling: Telling): Deed | undefined {
  if (reaction.group !== undefined) return tellReplicatedChange(reaction, telling);
  if (reaction === telling.ignored) return { text: 'changes nothing visible', index: reaction.index };
  const [{ changes, index }, { subject, focus }] = [reaction, telling];
  const sets = (name: string, label = name): string => `sets ${label} to ${quoted(changes.get(name) || 'none')}`;
  if (eventsOfKind(reaction, 'description').length > 0 && (subject.level.quotesData || !changes.has('role'))) {
    const wanted = [...(focus?.found ?? []), ...(focus?.topic ?? [])];
    const having = (value: string) => [...changes].filter((field) => wordsIn(field).includes(value));
    const [[name] = []] = [...wanted.flatMap(having), ...changes];
    // A short write says the same, and also that the value is durable.
    const isWritten =
      subject.level.quotesData &&
      (tellWrite(reaction, { ...telling, brevity: 0 })?.text.length ?? Infinity) <= BATCH_MAX / 2;
    return name === undefined || isWritten ? undefined : { text: sets(name), index };
  }
  // The test sets the state of a peer that has a fake Raft node.
  if (callIn(reaction)?.actorKind === 'fake peer') return undefined;
  const status = eventsOfKind(reaction, 'status').at(-1)?.data;
  // A candidate that starts another election changes only its term.
  const [role, term] = [
    changes.get('role') ?? (changes.has('term') && status?.role === 'candidate' ? status.role : undefined),
    status?.term ?? changes.get('term'),
  ];
  const field = subject.fields.flatMap((each) => [...changes.keys()].filter((name) => isField(name, each, subject)))[0];
  const isRoleFirst = role !== undefined && (role !== 'follower' || field === undefined || field === 'role');
  if (role === 'leader') return { text: term ? `leads term ${term}` : 'becomes leader', index, impliesCause: true };
  const inTerm = changes.has('term') ? ` in term ${term}` : '';
  const isCounted = telling.told.some((each) => isElection(each) && each.input?.by === reaction);
  const isNeeded = Number(changes.get('vote')) > 0 && (isCounted || subject.fields[0] === 'vote');
  if (isNeeded && role !== 'candidate')
    return { text: `votes for ${candidateIn(reaction)}${inTerm}`, index, isNeeded, impliesCause: isCounted };
  // The new role causes the messages, although the trace may have them first.
  if (isRoleFirst) return { text: `becomes ${role}${inTerm}`, index: index - 1, isNeeded };
  const isProgress = subject.progressFields.has(field ?? '');
  // What a leader sends says more than its bookkeeping.
  if (
    field === undefined ||
    (isProgress && subject.fields[0] !== 'progress' && eventsOfKind(reaction, 'send').length > 0)
  )
    return undefined;
  const isCommit = field === 'commit' && Number(changes.get(field)) > Number(reaction.before.get(field));
  const text = isCommit ? `commits entry ${changes.get(field)}` : field === 'log' ? tellLog(reaction) : undefined;
  return {
    text: text ?? sets(field, isProgress ? `the progress of ${field}` : FIELD_NAMES.get(field)),
    index,
    impliesCause: Boolean(text),
  };
}

/** A store's vote is the id of a peer, which a story does not show. So we name the store that has asked for it. */
function candidateIn({ node, input, changes }: Reaction): string {
  const word = nodeWord(node);
  if (word === 'store' && input?.send.data.type === 'vote') return input.send.actor;
  return `${word === 'store' ? 'peer' : word} ${changes.get('vote')}`;
}

/** The message of a reaction that the story follows, or else one to an actor that the violation is about. */
export function chosenSend(reaction: Reaction, { told, subject }: Telling): Send | undefined {
  const sends = eventsOfKind(reaction, 'send', 'attempt').filter(
    ({ actor, data }) => !isClientActor(data.to) && !isClientActor(actor),
  );
  const followed = told.findLast((each) => each !== reaction && sends.includes(each.input?.send as Send))?.input?.send;
  const duringWrite = subject.level.tellsEarlySends ? earlySend(reaction) : undefined;
  const early = sends.find((send) => send.kind === 'attempt' || send === duringWrite);
  return followed ?? early ?? sends.findLast(({ data }) => subject.actors.includes(data.to)) ?? sends[0];
}

function tellMessage(reaction: Reaction, telling: Telling): Deed | undefined {
  const send = chosenSend(reaction, telling);
  if (send === undefined) return tellMissingReply(reaction, telling);
  const { input, node } = reaction;
  const { to, type } = send.data;
  // What a server replies is the only sign of its decision.
  const isServer =
    reaction.group !== undefined ||
    (telling.subject.level.opensRequests && reaction.serves && isRelayed(reaction.serves));
  if (isServer && handledBy(reaction)?.send.actor === to) {
    const { content = type === 'reply' ? messageDetail(send.data) : contentOf(send) } = send.data;
    return {
      text: `replies ${quoted(content)}${earliness(reaction, send, telling)}`,
      index: send.index,
      isNeeded: reaction.changes.size === 0 || reaction.displaced !== undefined,
    };
  }
  const copies = eventsOfKind(reaction, 'send').filter((each) => contentOf(each) === contentOf(send));
  const receivers = new Set(copies.map(({ data }) => data.to));
  const whom = receivers.size > 1 ? quantity(receivers.size, nodeWord(to)) : to;
  const asked = callIn(reaction)?.fake ?? { from: input?.send.actor, type: input?.send.data.type ?? '' };
  const isReply = isAnswer(type) && to === asked.from && messageFamily(type) === messageFamily(asked.type);
  const isForwarded = input !== undefined && input.send.actor !== node && contentOf(send) === contentOf(input.send);
  const content = detailOf(send.data, telling.subject);
  const deed = isReply && send.data.term !== undefined && content !== '' ? `answers ${quoted(content)}` : undefined;
  const text =
    deed ?? (isForwarded ? `forwards it to ${whom}` : `sends ${quotedMessage(send.data, telling)} to ${whom}`);
  const suffix = earliness(reaction, send, telling);
  const isRejected = send.kind === 'attempt' || (isReply && reaction === telling.focus?.clause);
  return { text: text + suffix, index: send.index, isNeeded: suffix !== '' || isRejected };
}

/** Another group has sent a command, which has neither an effect nor a reply. */
function tellMissingReply(reaction: Reaction, { thrower }: Telling): Deed | undefined {
  const message = reaction.cause === 'apply' && reaction !== thrower ? handledBy(reaction) : undefined;
  if (message?.by.group === undefined || isClientActor(message.send.actor) || questionOf(message)) return undefined;
  const isSilent = reaction.changes.size === 0 && eventsOfKind(reaction, 'send').length === 0;
  return isSilent ? { text: 'sends nothing', index: reaction.index, isNeeded: true } : undefined;
}

/** Raft may send some messages during a write, so this is told only if the check rejects a message. */
function earliness(reaction: Reaction, send: Send, { subject }: Telling): string {
  const count = (kind: 'write' | 'written') =>
    eventsOfKind(reaction, kind).filter(({ index }) => index < send.index).length;
  const isEarly = (subject.level.tellsEarlySends || subject.rejects === 'message') && count('written') < count('write');
  return isEarly ? ' before the write is durable' : '';
}

export function quotedMessage(
  message: Partial<MessageNote> & { type: string },
  { subject, brevity = 0 }: Telling,
): string {
  const { type, term, request } = message;
  const detail = detailOf(message, subject);
  if (request !== undefined) return quoted(detail);
  if (type === 'response' && subject.level.quotesData && message.content)
    return `the answer ${quoted(message.content)}`;
  if (term !== undefined && brevity > 0 && isAnswer(type)) return quoted(message.content || type);
  if (detail === '' || brevity > (term === undefined ? 1 : 0)) return quoted(type);
  return quoted(`${type}${term !== undefined && needsTerm(subject) ? ',' : ':'} ${detail}`);
}

function detailOf(message: Partial<MessageNote>, subject: Subject): string {
  return message.term === undefined || needsTerm(subject) ? messageDetail(message) : (message.content ?? '');
}

/** The term of a message is left out unless the violation is about terms. */
function needsTerm({ fields, rejects }: Subject): boolean {
  return fields.includes('term') || rejects === 'message';
}

/** The write of a reaction that the check rejects, or else the last one of the key, or else the last one. */
export function ownWrite(reaction: Reaction, { key, write, fields }: Subject): IndexedEvent<'write'> | undefined {
  const writes = eventsOfKind(reaction, 'write');
  const ofKey = writes.filter(({ data }) => key === undefined || namesKey(data.batch, key));
  // A store writes Raft's state before it applies entries.
  return writes.find(({ index }) => index === write) ?? ofKey.at(fields[0] === 'raftState' ? 0 : -1);
}

/** A synced write also makes the earlier ones durable. */
function isUnsynced(reaction: Reaction): boolean {
  return eventsOfKind(reaction, 'write').at(-1)?.data.sync === false;
}

/** What an acknowledged put has written without sync, if it has written just what the request asks for. */
export function plainWrite(request: Reaction, { subject, showsSync }: Telling): string | undefined {
  const { family, keys, value } = requestIn(request);
  const [operation, ...others] = ownWrite(request, subject)?.data.batch ?? [];
  const isSamePlace = operation?.family === (family || DEFAULT_COLUMN_FAMILY) && namesKey(operation, keys?.[0]);
  const isPlain = others.length === 0 && isSamePlace && operation.value === value && request.end?.data.is === 'ok';
  return showsSync && isUnsynced(request) && isPlain ? plainPut(requestIn(request), subject) : undefined;
}

function tellWrite(reaction: Reaction, telling: Telling): Deed | undefined {
  const { subject, showsSync, focus } = telling;
  const write = ownWrite(reaction, subject);
  if (write === undefined) return undefined;
  const { index, data } = write;
  const batch = data.batch ?? [];
  if (reaction.cause === 'timer' && subject.isScripted && batch.every(({ verb }) => verb === 'put'))
    return { text: `has ${quotedBatch(batch, telling) ?? nameRecords(batch, telling)} on its disk`, index };
  const isRisky = data.sync === false && isUnsynced(reaction) && (showsSync === true || reaction === focus?.clause);
  const isMistake = reaction.cause === 'request' && (isRisky || reaction === focus?.clause);
  const { length } = eventsOfKind(reaction, 'write');
  const count = isMistake && length > 1 ? ` (1 of ${length} writes)` : '';
  const text = `${tellBatch(batch, telling)}${isRisky ? ' without sync' : ''}${count}`;
  return { text, index, isNeeded: isMistake || (subject.level.tellsEarlySends && earlySend(reaction) !== undefined) };
}

/** Names what a batch deletes apart from what it writes, so that the reader sees which of the two is missing. */
function tellBatch(batch: readonly OperationFacts[], telling: Telling): string {
  const [puts, deletes] = [batch.filter(({ verb }) => verb === 'put'), batch.filter(({ verb }) => verb === 'delete')];
  const quotation = quotedBatch(batch, telling);
  if (quotation !== undefined || deletes.length === 0) return `writes ${quotation ?? nameRecords(puts, telling)}`;
  const deletion = `deletes ${nameRecords(deletes, telling)}`;
  return puts.length === 0 ? deletion : `${deletion}, and writes ${nameRecords(puts, telling)}`;
}

/** A long batch is reduced to the key or entry that the violation is about. `undefined` if that is too long, too. */
function quotedBatch(batch: readonly OperationFacts[], { subject, brevity }: Telling): string | undefined {
  const isWanted = (each: OperationFacts): boolean =>
    namesKey(each, subject.key) || (each.record === 'entry' && each.index === subject.index);
  const part = [batch, batch.filter(isWanted)].find((each) => each.length > 0 && printBatch(each).length <= BATCH_MAX);
  return part && !brevity && !subject.level.quotesData ? quoted(printBatch(part)) : undefined;
}

/** The answer to a client, or the result of a call. */
function tellAnswer(reaction: Reaction, telling: Telling): Deed | undefined {
  const { subject } = telling;
  const sends = eventsOfKind(reaction, 'send').filter(({ data }) => isClientActor(data.to));
  const wanted = (reaction.answer ?? telling.focus?.request?.answer)?.send;
  const send = sends.find((each) => each === wanted) ?? sends[0];
  if (send !== undefined) {
    const [isOwn, content] = [send === reaction.answer?.send, quoted(answerText(send.data))];
    const toOther = subject.level.quotesData || !telling.brevity ? `${send.data.to} with ${content}` : send.data.to;
    const clients = new Set(sends.map(({ data }) => data.to)).size;
    const toOthers = clients > 1 && !subject.level.quotesData ? quantity(clients, 'client') : toOther;
    const whom = isOwn ? content : toOthers;
    return { text: `answers ${whom}${earliness(reaction, send, telling)}`, index: send.index, isNeeded: true };
  }
  // If the batch is written in the same step, the write tells its operations.
  const isWritten = ownWrite(reaction, subject) !== undefined;
  const result = eventsOfKind(reaction, 'result').findLast(
    ({ data: { name = subject.call, batch, content, deed } }) =>
      (subject.call ?? name) === name && !(isWritten && batch) && Boolean(content) && deed !== 'calls',
  );
  if (result === undefined) return undefined;
  const { deed, content, batch } = result.data;
  const text = batch === undefined ? `${deed} ${quoted(content!)}` : tellBatch(batch, telling);
  return {
    text: batch === undefined ? text : `${text} in its batch`,
    index: result.index,
    isNeeded: deed === 'throws',
  };
}

/** Describes the end of a request, or the message with its answer. */
export function answerText(
  answer: Partial<Record<'value' | 'result' | 'content' | 'summary' | 'outcome', string>>,
): string {
  return answer.value ?? (answer.result || answer.content || answer.summary || answer.outcome) ?? '';
}
