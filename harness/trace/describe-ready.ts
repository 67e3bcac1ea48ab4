import { describeRanges } from '#kit/index-ranges';
import { quantity } from '#kit/quantity';
import type { Ready } from '#kit/raft/ready';
import { type DescribeData, describeContent, describeMessage, messageName } from '#kit/raft/message';
import type { Entry, HardState, Message } from '#kit/wire/raft';

import { type CallNote, type MessageFacts, type MessageNote, type ResultNote, returns } from './facts';

/** Describes a hard state: `term 3, vote 1, commit 2`. */
export function describeHardState(hardState: HardState | undefined): string {
  return hardState === undefined
    ? 'none'
    : `term ${hardState.term}, vote ${hardState.vote}, commit ${hardState.commit}`;
}

/** Lists entries by index and term: `1@1 2@1`. */
export function describeIndexes(entries: readonly Entry[]): string {
  return entries.map(({ index, term }) => `${index}@${term}`).join(' ') || 'none';
}

/**
 * Describes a message. For a snapshot, it adds the last included entry, which the trace omits:
 * `snapshot 1→2 term 4 as of 8@2`.
 */
export function describeInput(message: Message): string {
  return [describeMessage(message), ...lastIncluded(message)].join(' ');
}

function lastIncluded({ snapshot }: Message): string[] {
  const { metadata } = snapshot ?? {};
  return metadata === undefined ? [] : [`as of ${metadata.index}@${metadata.term}`];
}

/** @param remarks are appended to the content */
export function raftMessageFacts(
  message: Message,
  remarks: readonly string[] = [],
  describeData?: DescribeData,
): MessageFacts {
  const content = [describeContent(message, describeData), ...remarks].filter((part) => part !== '').join(', ');
  return { term: Number(message.term), content, ...(message.reject && { is: 'refusal' }) };
}

export function raftMessageNote(
  message: Message,
  remarks: readonly string[] = [],
  describeData?: DescribeData,
): MessageNote {
  const summary = [describeMessage(message, describeData), ...remarks].join(', ');
  return { summary, ...raftMessageFacts(message, remarks, describeData) };
}

/** The call with which a test gives a message to a node. */
export function fakeMessageCall(message: Message): CallNote {
  const ends = { type: messageName(message.msgType), from: `node ${message.from}` };
  const fake = { ...ends, ...raftMessageFacts(message, lastIncluded(message)) };
  return { what: `step with a fake message: ${describeInput(message)}`, method: 'step', fake };
}

export function describeReady(ready: Ready): string {
  return printFields(readyFields(ready));
}

/** The content of this note has only the fields that are not empty. */
export function returnsReady(ready: Ready): ResultNote {
  const fields = readyFields(ready);
  return { ...returns(printFields(fields)), content: printFields(fields.filter(([, text]) => text)) || 'nothing' };
}

function readyFields({ hardState, entries, committedEntries, messages, snapshot }: Ready): [string, string][] {
  const { metadata } = snapshot ?? {};
  return [
    ['hard state', hardState === undefined ? '' : describeHardState(hardState)],
    ['entries to persist', entries.length === 0 ? '' : describeIndexes(entries)],
    ['entries to apply', committedEntries.length === 0 ? '' : describeIndexes(committedEntries)],
    ['messages', messages.map(describeInput).join('; ')],
    ['snapshot', metadata === undefined ? '' : `${metadata.index}@${metadata.term}`],
  ];
}

function printFields(fields: readonly (readonly [string, string])[]): string {
  return fields.map(([name, text]) => `${name}: ${text || 'none'}`).join('; ');
}

/** Describes only the parts that a ready has: `to persist: 4@3; term 3, vote 0, commit 2; 2 messages`. */
export function summarizeReady({ hardState, entries, committedEntries, messages, snapshot }: Ready): string {
  const { metadata } = snapshot ?? {};
  const parts = [
    metadata !== undefined && `snapshot ${metadata.index}@${metadata.term}`,
    entries.length > 0 && `to persist: ${describeRange(entries)}`,
    committedEntries.length > 0 && `to apply: ${describeRange(committedEntries)}`,
    hardState !== undefined && describeHardState(hardState),
    messages.length > 0 && quantity(messages.length, 'message'),
  ];
  return parts.filter((part) => part !== false).join('; ');
}

/** `1@1 2@1`, or `1@1 to 9@2`. */
function describeRange(entries: readonly Entry[]): string {
  return entries.length <= 2 ? describeIndexes(entries) : describeRanges(entries, (entry) => describeIndexes([entry]));
}
