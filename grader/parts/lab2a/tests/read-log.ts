import { check, checkSame } from '#harness/scenario/check';
import { hasWrongEntry } from '#harness/checkers/raft/harm';
import { copyBytes, printBytes } from '#kit/bytes';
import type { RaftState } from '#kit/raft/state';
import { type Entry, EntryType, MessageType } from '#kit/wire/raft';
import { heartbeat } from '#grader/parts/scenarios/raft/fake-messages';
import { describeRuns } from '#grader/parts/scenarios/raft/padded-log';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { equalValues } from '#harness/checkers/difference';

import { type Position, isTiny } from './log-settings';

/** More than enough heartbeats to send any log of a test. */
const HEARTBEATS_MAX = 60;

const LISTED_MAX = 40;

/** A node among new members with empty logs. All that they do happens in one event of the simulation. */
class LogReaders extends ScriptedGroup {
  protected override async nextRound(): Promise<void> {
    this.context.simulation.reportProgress();
  }
}

/**
 * Reads a node's log through its messages: makes it the leader of new members with empty logs, and collects its
 * appends. The no-op entry of the new term is omitted. Afterwards the node must not be used in its old group.
 *
 * This only inspects the node, so it is removed from the run. It stays if the node does not send the log that it has,
 * because then it shows the mistake.
 */
export async function readLog(group: ScriptedGroup, id: number): Promise<readonly Entry[]> {
  const { simulation, nodes } = group.context;
  const state = group.driver(id).node.inspect();
  const before = copyState(state);
  const removeEvents = simulation.trace.checkpoint();
  const members = await newMembers(group, id);
  const readers = new LogReaders(group.context, [group.member(id), ...members]);
  const what = `the test gives node ${id} new members with empty logs, to read its log`;
  simulation.note(group.member(id).actor, 'call', () => ({ what, isSentence: true, actorKind: 'node' }));
  const entries = await sendLog(readers, id);
  if (simulation.hasFailed || !areSameEntries(before.log.entries, entries)) return entries;
  removeEvents();
  for (const { store } of members) nodes.delete(store.id);
  Object.assign(state, before);
  return entries;
}

/** Copies what changes in a node that is elected and sends its log. */
function copyState(state: Readonly<RaftState>): RaftState {
  const { log, votes, progress } = state;
  return {
    ...state,
    log: { ...log, entries: [...log.entries] },
    votes: new Map(votes),
    progress: new Map([...progress].map(([id, member]) => [id, { ...member }])),
  };
}

async function sendLog(readers: ScriptedGroup, id: number): Promise<readonly Entry[]> {
  const { lastIndex, term } = readers.status(id);
  // Make the node a follower first. As a leader it would keep its replication progress for the old members.
  const [, other] = readers.ids;
  readers.step(id, heartbeat({ from: other!, to: id, term: term + 1 }));
  readers.takeInFlight();
  await readers.elect(id);
  const ticksMax = HEARTBEATS_MAX * readers.heartbeatTicks;
  for (let tick = 0; tick < ticksMax; tick++) {
    const entries = entriesSent(readers, id, lastIndex);
    if (entries.length === lastIndex && !entries.includes(undefined)) return entries as Entry[];
    await readers.run(1, [id]);
  }
  check(
    false,
    'backtracking',
    () =>
      `Expected node ${id} to send all entries up to ${lastIndex} to members with empty logs, found some missing ` +
      `after ${ticksMax} ticks.`,
  );
}

async function newMembers(group: ScriptedGroup, id: number): Promise<ScriptedMember[]> {
  const fresh: ScriptedMember[] = [];
  for (const other of group.ids) {
    if (other !== id) fresh.push(await ScriptedMember.start(group.context, { ...group.member(id).config, id: other }));
  }
  return fresh;
}

function entriesSent(group: ScriptedGroup, id: number, lastIndex: number): (Entry | undefined)[] {
  const entries: (Entry | undefined)[] = Array.from({ length: lastIndex }, () => undefined);
  for (const message of group.sent) {
    if (message.msgType !== MessageType.MsgAppend || message.from !== id) continue;
    for (const entry of message.entries) if (entry.index <= lastIndex) entries[entry.index - 1] = entry;
  }
  return entries;
}

export function printPosition({ index, term }: Position): string {
  return `${index}@${term}`;
}

/** Formats an entry's index, term and data, and its type unless that is the normal one: `3@2 "x"`. */
export function printEntry({ index, term, data, entryType }: Entry): string {
  const type = entryType === EntryType.EntryNormal ? '' : ` (${EntryType[entryType] ?? `type ${entryType}`})`;
  return `${index}@${term} ${printBytes(data)}${type}`;
}

export function printEntries(entries: readonly Entry[]): string {
  return entries.length > LISTED_MAX ? printPositions(entries) : entries.map(printEntry).join(' ') || 'none';
}

/** `1@1 2@1 3@2`. Of many entries, it names only the ends of the terms. */
export function printPositions(entries: readonly Entry[]): string {
  if (entries.length <= LISTED_MAX) return entries.map(printPosition).join(' ') || 'none';
  return describeRuns(entries);
}

/** Like `equalValues`, but fast enough for a long log after each input. */
export function isSameEntry(one: Entry, other: Entry | undefined): boolean {
  if (other === undefined || one.index !== other.index || one.term !== other.term) return false;
  return one.entryType === other.entryType && (one.data === other.data || equalValues(one.data, other.data));
}

export function areSameEntries(found: readonly Entry[] | undefined, expected: readonly Entry[]): boolean {
  return (
    Array.isArray(found) && found.length === expected.length && expected.every((each, i) => isSameEntry(each, found[i]))
  );
}

/** Copies the entries, so that a solution cannot change what a test expects. Only the padding shares its data. */
export function copyEntries(entries: readonly Entry[]): Entry[] {
  return entries.map((entry) => ({ ...entry, data: isTiny(entry.data) ? entry.data : copyBytes(entry.data) }));
}

/** Checks that two logs are equal. */
export function checkSameLog(actual: readonly Entry[], expected: readonly Entry[], whose: string): void {
  for (let i = 0; i < Math.max(actual.length, expected.length); i++) {
    checkSame<Entry | undefined>(actual[i], expected[i], 'log matching', {
      print: (entry) => (entry === undefined ? 'no entry' : printEntry(entry)),
      message: (wanted, found) =>
        `${whose}: expected ${wanted} at index ${(expected[i] ?? actual[i]!).index}, found ${found}.`,
      // A shorter log may only be late.
      about: () => ({ unsafe: hasWrongEntry(actual, expected) }),
    });
  }
}
