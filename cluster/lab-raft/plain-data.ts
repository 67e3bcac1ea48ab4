/** Raft's entries, snapshots and messages as JSON, which a node's disk can store and a report can show. */
import { exactJson } from '#cluster/exact-json';
import { bytesOf, textOf } from '#kit/bytes';
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import { makeEntry, makeMessage, messageName } from '#kit/raft/message';
import { type Entry, type Message, MessageType, type Snapshot } from '#kit/wire/raft';

/** Begins the types of Raft's messages, and its keys on the disk. */
export const PREFIX = 'raft ';

/** The first entry of a leader has no command. */
export interface PlainEntry {
  readonly index: number;
  readonly term: number;
  readonly command?: unknown;
}

/** The state of the service after the entry with this index and term. */
export interface PlainSnapshot {
  readonly index: number;
  readonly term: number;
  readonly state: unknown;
}

type PlainMessage = TypedMessage & { readonly entries?: readonly PlainEntry[]; readonly snapshot?: PlainSnapshot };

/** @param what names the value in the error */
export function toJson(what: string, value: unknown): string {
  return exactJson(value, () => {
    throw new TypeKVError(
      'InvalidArgument',
      `${what} must be JSON. Use only objects, arrays, texts, finite numbers, booleans and null`,
    );
  });
}

export function encodeCommand(command: unknown): Uint8Array {
  return bytesOf(toJson('a command', command));
}

export function encodeEntry({ term, index, command }: PlainEntry): Entry {
  return makeEntry(term, index, command === undefined ? undefined : encodeCommand(command));
}

export function decodeEntry({ index, term, data }: Entry): PlainEntry {
  return data.length === 0 ? { index, term } : { index, term, command: JSON.parse(textOf(data)) };
}

function encodeSnapshot({ index, term, state }: PlainSnapshot, members: readonly number[]): Snapshot {
  return { data: bytesOf(toJson('a snapshot', state)), metadata: { index, term, confState: { nodes: [...members] } } };
}

export function decodeSnapshot({ data, metadata }: Snapshot): PlainSnapshot {
  return { index: metadata!.index, term: metadata!.term, state: JSON.parse(textOf(data)) };
}

/** Fields with their default values are left out, so that reports show only the others. */
export function encodeMessage(message: Message, snapshot: PlainSnapshot | undefined): PlainMessage {
  const { msgType, term, index, logTerm, commit, reject, entries } = message;
  const fields = Object.entries({ term, index, logTerm, commit, reject, snapshot }).filter(([, value]) =>
    Boolean(value),
  );
  return {
    type: PREFIX + messageName(msgType),
    ...Object.fromEntries(fields),
    ...(entries.length > 0 && { entries: entries.map(decodeEntry) }),
  };
}

export function decodeMessage(
  { type, entries = [], snapshot, ...fields }: PlainMessage,
  { from, to, members }: { readonly from: number; readonly to: number; readonly members: readonly number[] },
): Message {
  const types = Object.values(MessageType).filter((value) => typeof value === 'number');
  const msgType = types.find((each) => PREFIX + messageName(each) === type);
  if (msgType === undefined)
    throw new TypeKVError('InvalidArgument', `'${type}' is no message of Raft, so it cannot begin with '${PREFIX}'`);
  return makeMessage(msgType, to, {
    ...fields,
    from,
    entries: entries.map(encodeEntry),
    snapshot: snapshot && encodeSnapshot(snapshot, members),
  });
}
