/** Tells what crosses the boundary of Raft: a command is proposed and applied, and a snapshot is restored. */
import type { RaftNote } from '#harness/trace/facts';
import { OMITTED, isRecord, namesIn, printCommand, valuesIn } from '#harness/trace/print-message';

import { isRepeatedBy } from './deliveries';
import { wordsIn } from './focus';
import { type Reaction, changesState, crossingIn, eventsOfKind, requestIn, textsIn } from './reactions';
import type { Deed, Telling } from './telling';
import { listed, ordinal, quoted } from './wording';

/** A command or snapshot with more characters is reduced to the part that has the key. */
const COMMAND_MAX = 100;
/** The number of fields that a step names. */
const FIELDS_MAX = 3;

export function tellApplied(apply: Reaction, telling: Telling): string {
  const { node, displaced, entry } = apply;
  const note = crossingIn(apply, 'apply')!;
  if (note.summary === undefined) return `${node} applies entry ${note.index}`;
  const before = telling.told.filter(({ index }) => index < apply.index);
  const same = before.findLast((each) => each.entry === entry || isRepeatedBy(each, apply));
  const command = same === undefined ? quotedData(note, telling) : `the same ${nameOf(note)}`;
  const isClear =
    before.findLast((each) => each.cause === 'apply' && nameOf(crossingIn(each, 'apply')!) === nameOf(note)) === same;
  const what = isClear ? command : quotedData(note, telling);
  const times = new Set(telling.all.flatMap((each) => (isRepeatedBy(each, apply) ? each.entry : []))).size + 1;
  const remark =
    same !== undefined
      ? same.entry !== entry && (same.group === apply.group || apply.serves)
        ? ' again'
        : ''
      : times > 2 && !changesState(apply)
        ? ` for the ${ordinal(times)} time`
        : '';
  const place = displaced !== undefined && before.includes(displaced) ? ` as entry ${note.index} instead` : '';
  return `${node} applies ${what}${remark}${place}`;
}

/** What a solution calls this kind of command. */
function nameOf({ json = 'null' }: RaftNote): string {
  const command: unknown = JSON.parse(json);
  return isRecord(command) && typeof command['type'] === 'string' ? quoted(command['type']) : 'command';
}

export function tellRestored(restore: Reaction, telling: Telling): string {
  const { node, origin, description, unrestored = [] } = restore;
  const whose =
    origin === undefined ? 'the snapshot' : origin.node === node ? 'its snapshot' : `the snapshot of ${origin.node},`;
  const valueIn = (fields: Reaction['description'], name: string): string => shown(String(fields?.[name] ?? ''));
  const differences = byRelevance(unrestored, restore, telling)
    .slice(0, FIELDS_MAX - 1)
    .map((name) => `${name} is ${valueIn(description, name)} (${valueIn(origin!.description, name)} when saved)`);
  const restored = `${origin?.node === node ? 'after a crash, ' : ''}${node} restores ${whose} ${quotedData(crossingIn(restore, 'restore')!, telling)}`;
  return differences.length === 0 ? restored : `${restored}. Now ${listed(differences)}`;
}

export function tellProposal(reaction: Reaction, telling: Telling): Deed | undefined {
  const event = eventsOfKind(reaction, 'raft').find(({ data }) => data.call === 'propose');
  if (event === undefined) return undefined;
  const { index, data } = event;
  if (data.summary === undefined) return { text: `proposes entry ${data.index}`, index };
  const given = reaction.input?.send.data;
  const values = textsIn(given?.request ?? given);
  const isInput = values.length > 0 && values.every((value) => textsIn(data).includes(value));
  return {
    text: `proposes ${isInput ? 'it' : quotedData(data, telling)} as entry ${data.index}`,
    index,
    isNeeded: true,
  };
}

/** The changes of a member's description. A reader cannot see all its commands, so the old values are told, too. */
export function tellReplicatedChange(reaction: Reaction, telling: Telling): Deed | undefined {
  const { changes, before, index, cause } = reaction;
  if (cause === 'start') return undefined;
  if (changes.size === 0) {
    // A read changes nothing, and a description may not show what a write changes.
    const method = ({ serves }: Reaction): string | undefined => serves && requestIn(serves).method;
    const isAlike = (each: Reaction): boolean => each.cause === 'apply' && method(each) === method(reaction);
    const isUnusual = cause === 'apply' && telling.all.some((each) => changesState(each) && isAlike(each));
    return isUnusual && !telling.hidesValues ? { text: 'shows no change', index } : undefined;
  }
  const names = byRelevance([...changes.keys()], reaction, telling).slice(0, FIELDS_MAX - (telling.brevity ?? 0));
  const texts = names.map((name) => {
    const [old, value] = [before.get(name)!, changes.get(name)!];
    return `${name}${old === '' ? '' : ` from ${shown(old)}`} to ${shown(value)}`;
  });
  const isOutside = cause !== 'apply' && names.some((name) => reaction.replicated!.includes(name));
  return { text: `sets ${texts.join(', ')}${isOutside ? ' outside of `apply`' : ''}`, index };
}

function shown(value: string): string {
  return value === '' ? 'nothing' : quoted(value);
}

/** The fields that have the key or a value of the check come first. */
function byRelevance(names: readonly string[], { changes }: Reaction, { focus }: Telling): string[] {
  const wanted = [...(focus?.topic ?? []), ...(focus?.found ?? []), ...(focus?.missed ?? [])];
  const isWanted = (name: string): boolean =>
    wordsIn([name, changes.get(name) ?? '']).some((word) => wanted.includes(word));
  return [...new Set([...names.filter(isWanted), ...names])];
}

function quotedData({ json, summary = '' }: RaftNote, { focus }: Telling): string {
  const key = focus?.topic[0];
  if (json === undefined || key === undefined) return quoted(summary);
  let data: unknown = JSON.parse(json);
  for (let depth = 0; depth < 3 && printCommand(data).length > COMMAND_MAX; depth++) data = aroundKey(data, key, depth);
  return quoted(printCommand(data));
}

/** Leaves out the objects that lack the key, at this depth of the way to the key. */
function aroundKey(data: unknown, key: string, depth: number): unknown {
  const hasKey = (part: unknown): boolean =>
    [...valuesIn(part, Infinity), ...namesIn([part], Infinity)].map(String).includes(key);
  if (typeof data !== 'object' || data === null || !hasKey(data)) return data;
  const reduce = (part: unknown, name?: string): unknown => {
    if (depth > 0) return aroundKey(part, key, depth - 1);
    const isLong = typeof part === 'object' && valuesIn(part).length > 0;
    return isLong && name !== key && !hasKey(part) ? OMITTED : part;
  };
  if (Array.isArray(data)) return data.map((item) => reduce(item));
  return Object.fromEntries(Object.entries(data).map(([name, part]) => [name, reduce(part, name)]));
}
