/** Tells an episode in one sentence: its cause, and the one or two effects that matter for the violation. */
import { dropReason, shortLabel, withoutType } from '#harness/report/model/messages';
import { quantity } from '#kit/quantity';

import { type Episode, type IndexedEvent, eventsOfKind, inputText } from './episodes';
import { plainPut, plainRequest } from './plain-keys';
import { type Subject, capitalized, isField, namesKey } from './subject';

/** The maximum numbers of characters of a list that is quoted from the trace, and of a single item. */
const QUOTED_MAX = 56;
const ITEM_MAX = 80;
const EFFECTS_MAX = 2;

/** @param ticks the number of ticks that the actor has had since the previous step */
export function sentenceFor(episode: Episode, subject: Subject, ticks: number): string {
  const effects = effectsIn(episode, subject).slice(0, EFFECTS_MAX);
  const { cause, actor, origin, events } = episode;
  const { data } = events[0]!;
  switch (cause) {
    case 'request':
      return tellRequest(episode, subject);
    case 'call':
      return tellCall(episode, subject, effects, ticks);
    case 'delivery': {
      const message = origin && `${quotedMessage(origin.send, subject)} from ${origin.send.actor}`;
      return joined(`${actor} receives ${message ?? 'a message'}`, effects);
    }
    case 'unprompted': {
      const write = ownWrite(episode, subject);
      const isOnlyWrite = episode.changes.size + eventsOfKind(episode, 'send', 'attempt').length === 0;
      if (write !== undefined && isOnlyWrite)
        return joined(`${actor} has ${quotedBatch(write, subject)} on its disk`, []);
      return joined(actor, effects.length === 0 ? ['writes to its disk'] : effects, ' ');
    }
    case 'loss':
      return `A message from ${origin?.send.actor} is lost (${dropReason(String(data['why']))}).`;
    case 'crash':
      return tellCrash(episode);
    case 'restart':
      return joined(`${actor} starts again`, effects);
    case 'pause':
      return joined(`${actor} is paused`, []);
    case 'fault':
      return joined(String(data['what']), []);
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
  const [answer] = eventsOfKind(episode, 'return');
  const { outcome, result } = answer?.data ?? {};
  const call = `${episode.actor} calls ${quotedRequest(episode, subject)}`;
  const response = eventsOfKind(episode, 'send').findLast(({ data }) => data['to'] === episode.actor);
  const proposal = episode.changes.get('proposals')?.match(/\d+@\d+$/)?.[0];
  if (answer === undefined && response === undefined)
    return joined(call, [proposal === undefined ? 'waits' : `waits as proposal ${proposal}`]);
  if (answer === undefined) return joined(call, [`${response!.actor} answers ${quoted(labelFor(response!))}`]);
  if (outcome === 'unknown') return joined(call, ['gets no answer']);
  const got = `gets ${quoted(withoutValueLabel(String(result || outcome)), subject.key)}`;
  const write = ownWrite(episode, subject);
  const isUnsynced = write?.data['sync'] === false && subject.fields.length === 0;
  const put = plainPut(inputText(episode), subject);
  const isAsRequested = String(write?.data['operations']).replace(' default/', ' ') === inputText(episode);
  if (isUnsynced && isAsRequested && result === 'ok' && put !== undefined)
    return joined(`${write.actor} writes ${quoted(put)} without sync`, []);
  return joined(call, [isUnsynced ? `${got} without sync` : got]);
}

export function quotedRequest(request: Episode, subject: Subject): string {
  return quoted(plainRequest(inputText(request), subject));
}

/** The trace describes the answer to a get as `value "1"`. */
export function withoutValueLabel(result: string): string {
  return result.replace(/^value /, '');
}

/** The write of an episode that the check rejects, or else the last one of the key, or else the last one. */
export function ownWrite(episode: Episode, { key, write, fields }: Subject): IndexedEvent | undefined {
  const writes = eventsOfKind(episode, 'write');
  const ofKey = writes.filter(({ data }) => key === undefined || namesKey(String(data['operations']), key));
  // A store writes Raft's state before it applies entries.
  return writes.find(({ index }) => index === write) ?? ofKey.at(fields[0] === 'raftState' ? 0 : -1);
}

/** Whether a description of operations has the entry at this index. */
export function namesEntry(text: string, index: number | undefined): boolean {
  return text.includes(`entry ${index}@`);
}

/** The test's description of a message that it gives to a node. */
const FAKE_MESSAGE = /^step with a fake message: (.*?) (\d+)→\d+ (.*)$/;

export function fakeMessageIn({ cause, events }: Episode): { type: string; from: string; content: string } | undefined {
  const [, type, from, content] = (cause === 'call' && FAKE_MESSAGE.exec(String(events[0]!.data['what']))) || [];
  return type === undefined ? undefined : { type, from: `node ${from}`, content: content! };
}

function tellCall(episode: Episode, subject: Subject, effects: readonly string[], ticks: number): string {
  const { actor, events } = episode;
  const what = events[0]!.data['what'];
  const fake = fakeMessageIn(episode);
  if (fake !== undefined)
    return joined(`${actor} receives ${quotedContent(fake.type, fake.content, subject)} from ${fake.from}`, effects);
  if (what === 'tick')
    return joined(
      `${ticks > 1 ? `after ${ticks} more ticks` : 'at a tick'}, ${actor}`,
      effects.length === 0 ? ['does nothing'] : effects,
      ' ',
    );
  const calls = eventsOfKind(episode, 'call');
  const { input } = (calls.find((call) => subject.actors.includes(call.actor)) ?? calls[0]!).data;
  if (input !== undefined)
    return joined(`${quoted(what)} gets ${quoted(input, undefined, 2 * QUOTED_MAX)}`, effects.slice(0, 1));
  const called = quoted(what, undefined, effects.length > 1 ? QUOTED_MAX : 2 * QUOTED_MAX);
  return joined(`the test calls ${called}${actor.startsWith('node') ? ` of ${actor}` : ''}`, effects, ', which ');
}

function tellCrash({ actor, events }: Episode): string {
  const { lost = 0, survived = 0, keepsPower } = events[0]!.data;
  if (keepsPower === true) return joined(`the process of ${actor} ends`, []);
  if (lost === 0) return joined(`${actor} loses power`, []);
  const all = quantity(Number(lost) + Number(survived), 'unsynced write');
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

function tellChanges(episode: Episode, { fields }: Subject): readonly string[] {
  const { changes } = episode;
  // A peer with a fake Raft node reports what the solution has done. Its other changes are those of the test.
  if (episode.cause === 'call' && /^region/.test(episode.actor)) return [];
  const term = changes.has('term') ? ` in term ${changes.get('term')}` : '';
  const standing = changes.has('role') ? [`becomes ${changes.get('role')}${term}`] : [];
  const others = fields
    .filter((field) => !['role', 'timer'].includes(field))
    .flatMap((field) => [...changes].filter(([name]) => isField(name, field)))
    .map(
      ([name, value]) => `sets ${/\d$/.test(name) ? `the progress of ${name}` : name} to ${quoted(value || 'none')}`,
    );
  return fields.slice(0, 2).includes('role') ? [...standing, ...others] : [...others, ...standing];
}

function tellMessage(episode: Episode, subject: Subject): readonly string[] {
  const send = chosenMessage(episode, subject);
  if (send === undefined) return [];
  const isReply =
    send.data['to'] === (fakeMessageIn(episode)?.from ?? episode.origin?.send.actor) &&
    / response$/.test(String(send.data['type']));
  return [
    isReply
      ? `answers ${quotedMessage(send, subject).replace(/^`[a-z -]+ response[,:] /, '`')}`
      : `sends ${quotedMessage(send, subject)} to ${send.data['to']}`,
  ];
}

/** The last message of an episode that goes to an actor that the violation is about, or else its last message. */
export function chosenMessage(episode: Episode, { actors }: Subject): IndexedEvent | undefined {
  const sends = eventsOfKind(episode, 'send', 'attempt');
  return sends.findLast(({ kind, data }) => kind === 'attempt' || actors.includes(String(data['to']))) ?? sends.at(-1);
}

function tellWrite(episode: Episode, subject: Subject): readonly string[] {
  const write = ownWrite(episode, subject);
  if (write === undefined) return [];
  return [`writes ${quotedBatch(write, subject)}${write.data['sync'] === true ? '' : ' without sync'}`];
}

/**
 * A `result` note that begins with a verb is a predicate already: `returns 3@2`, `answers "The put": done`. A
 * `RunFailed` is the verdict, and no result of the solution.
 */
const PREDICATE = /^(returns|throws(?! RunFailed)|answers|sends|adds to the batch):? (.+)$/s;

function tellResults(episode: Episode, { key, call }: Subject): readonly string[] {
  return eventsOfKind(episode, 'result')
    .filter(({ data: { name = call } }) => call === undefined || name === call)
    .flatMap(({ data }) => {
      const [, verb, object] = PREDICATE.exec(String(data['what'])) ?? [];
      return verb === undefined
        ? []
        : [`${verb} ${quoted(withoutEmptyItems(object!).replace(/^".*?": /, verb === 'answers' ? '' : '$&'), key)}`];
    })
    .reverse();
}

/** Shortens a list such as `hard state: none; entries to apply: 3@1`. */
export function withoutEmptyItems(list: string): string {
  return (
    list
      .split('; ')
      .filter((item) => !item.endsWith(': none'))
      .join('; ') || 'nothing'
  );
}

function quotedMessage({ data: { type, summary = '' } }: IndexedEvent, subject: Subject): string {
  return quotedContent(String(type), withoutType(String(type), String(summary)), subject);
}

/** The term of a message is left out unless the violation is about terms. */
function quotedContent(type: string, content: string, { fields, rejects }: Subject): string {
  const needsTerm = fields.includes('term') || rejects === 'message';
  const rest = needsTerm ? content : content.replace(/^term \d+(: | |$)/, '');
  return quoted(rest === '' ? type : `${type}${needsTerm ? ',' : ':'} ${rest}`);
}

/** The label of a message's arrow. */
export function labelFor({ data: { type, summary = '' } }: IndexedEvent): string {
  return shortLabel({ type: String(type), summary: String(summary) });
}

function quotedBatch({ data }: IndexedEvent, { key, index }: Subject): string {
  const operations = String(data['operations'] || 'nothing');
  const ofEntry = operations.split('; ').filter((operation) => namesEntry(operation, index));
  return quoted(operations.length > QUOTED_MAX && ofEntry.length > 0 ? ofEntry.join('; ') : operations, key);
}

/** Quotes a text of the trace. A long list keeps the items that name `key`, and is cut after a whole item. */
export function quoted(value: unknown, key?: string, length = QUOTED_MAX): string {
  const text = String(value).replaceAll('`', "'");
  const ofKey = text.split('; ').filter((item) => key !== undefined && namesKey(item, key));
  const shown = text.length > length && ofKey.length > 0 ? ofKey.join('; ') : text;
  const end = shown.length > length ? Math.max(shown.lastIndexOf('; ', length), shown.indexOf('; ')) : -1;
  return `\`${clipped(end > 0 ? `${shown.slice(0, end)}; …` : shown, Math.max(length + '; …'.length, ITEM_MAX))}\``;
}

export function clipped(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).trimEnd()}…`;
}
