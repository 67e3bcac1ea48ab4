/** Tells what crosses the boundary of Raft: a command is proposed and applied, and a snapshot is restored. */
import type { RaftNote } from '#harness/trace/facts';
import { OMITTED, isRecord, namesIn, printCommand, valuesIn } from '#harness/trace/print-message';

import { REPETITIONS_MIN, isRepeatedBy } from './deliveries';
import { wordsIn } from './focus';
import {
  type IndexedEvent,
  type Reaction,
  changesState,
  crossingIn,
  eventsOfKind,
  requestIn,
  textsIn,
} from './reactions';
import { tellTimes } from './summaries';
import type { Deed, Telling } from './telling';
import { listed, quoted } from './wording';

/** A command or snapshot with more characters is reduced to the part that has the key. */
const COMMAND_MAX = 100;
/** A longer snapshot is not quoted if the description shows what is wrong with it. */
const STATE_MAX = 120;
/** The number of fields that a step names. */
const FIELDS_MAX = 3;

export function tellApplied(apply: Reaction, telling: Telling): string {
  const note = crossingIn(apply, 'apply')!;
  if (note.summary === undefined) return `${apply.node} applies entry ${note.index}`;
  const before = telling.told.filter(({ index }) => index < apply.index);
  const same = before.findLast((each) => each.entry === apply.entry || isRepeatedBy(each, apply));
  const commands = before.filter(({ cause }) => cause === 'apply');
  const lastOfKind = commands.findLast((each) => nameOf(crossingIn(each, 'apply')!) === nameOf(note));
  const command = same !== undefined && same === lastOfKind ? `the same ${nameOf(note)}` : quotedData(note, telling);
  const place = apply.displaced && before.includes(apply.displaced) ? ` as entry ${note.index} instead` : '';
  return `${apply.node} applies ${command}${tellRepetition(apply, same, telling)}${place}`;
}

/** @param same an earlier step with the same command */
function tellRepetition(apply: Reaction, same: Reaction | undefined, telling: Telling): string {
  // Every group applies a configuration, but a client's command should take effect only in one.
  if (same && same.entry !== apply.entry && (same.group === apply.group || apply.serves)) return ' again';
  const copies = telling.all.filter((each) => each.group === apply.group && isRepeatedBy(each, apply));
  const times = new Set(copies.map(({ entry }) => entry)).size + 1;
  // A command that has never had an effect is no duplicate, so a few copies of it are not counted.
  const isTelling = times > REPETITIONS_MIN || (times > 1 && copies.some(changesState));
  return isTelling && !changesState(apply) ? tellTimes(times, telling) : '';
}

/** What a solution calls this kind of command. */
function nameOf({ json = 'null' }: RaftNote): string {
  const command: unknown = JSON.parse(json);
  return isRecord(command) && typeof command['type'] === 'string' ? quoted(command['type']) : 'command';
}

export function tellRestored(restore: Reaction, telling: Telling): string {
  const { node, origin, description, unrestored = [] } = restore;
  const deed =
    origin?.node === node
      ? `after a crash, ${node} restores its snapshot`
      : `${node} restores a snapshot${origin === undefined ? '' : ` of ${origin.node}`}`;
  const valueIn = (fields: Reaction['description'], name: string): string => shown(String(fields?.[name] ?? ''));
  const differences = byRelevance(unrestored, restore, telling)
    .slice(0, FIELDS_MAX - 1)
    .map((name) => `${name} is ${valueIn(description, name)} (${valueIn(origin!.description, name)} when saved)`);
  const state = quotedData(crossingIn(restore, 'restore')!, telling);
  if (differences.length === 0) return `${deed}: ${state}`;
  return `${deed}${state.length > STATE_MAX ? '' : `: ${state}`}. Now ${listed(differences)}`;
}

export function tellProposal(reaction: Reaction, telling: Telling): Deed | undefined {
  const proposals = proposalsIn(reaction);
  const ofInput = proposals.find(({ data }) => hasInputOf(reaction, data));
  const { index, data } = ofInput ?? proposals[0] ?? {};
  if (data === undefined || index === undefined) return undefined;
  if (data.summary === undefined) return { text: `proposes entry ${data.index}`, index };
  return {
    text: `proposes ${ofInput ? 'it' : quotedData(data, telling)} as entry ${data.index}`,
    index,
    isNeeded: true,
  };
}

/** Whether a member of a group proposes nothing for a message. A later timer might do that, in a batch. */
export function isNeverProposed(delivery: Reaction, { all }: Telling): boolean {
  const later = all.filter(({ node, index }) => node === delivery.node && index >= delivery.index);
  const mayPropose = (each: Reaction): boolean =>
    proposalsIn(each).some(({ data }) => each.cause === 'timer' || hasInputOf(delivery, data));
  return delivery.group !== undefined && !later.some(mayPropose);
}

function proposalsIn(reaction: Reaction): IndexedEvent<'raft'>[] {
  return eventsOfKind(reaction, 'raft').filter(({ data }) => data.call === 'propose');
}

function hasInputOf({ input }: Reaction, command: RaftNote): boolean {
  const values = textsIn(input?.send.data.request ?? input?.send.data);
  return values.length > 0 && values.every((value) => textsIn(command).includes(value));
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
    return isUnusual && !telling.hidesValues && reaction !== telling.thrower
      ? { text: 'changes nothing visible', index }
      : undefined;
  }
  const names = byRelevance([...changes.keys()], reaction, telling).slice(0, FIELDS_MAX - (telling.brevity ?? 0));
  const texts = names.map((name) => {
    const [old, value] = [before.get(name)!, changes.get(name)!];
    return `${name}${old === '' ? '' : ` from ${shown(old)}`} to ${shown(value)}`;
  });
  const isOutside = cause !== 'apply' && names.some((name) => reaction.replicated!.includes(name));
  return { text: `${isOutside ? 'outside of `apply` ' : ''}sets ${texts.join(', ')}`, index };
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

/** Descends `depth` levels into the parts that have the key. There, it leaves out the nested objects without it. */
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
