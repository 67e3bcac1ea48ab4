import { quantity } from '#kit/quantity';
import type { Ready } from '#kit/raft/ready';
import { describeMessage } from '#kit/raft/message';
import type { Entry, HardState, Message } from '#kit/wire/raft';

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
  const { metadata } = message.snapshot ?? {};
  return `${describeMessage(message)}${metadata === undefined ? '' : ` as of ${metadata.index}@${metadata.term}`}`;
}

export function describeReady({ hardState, entries, committedEntries, messages, snapshot }: Ready): string {
  const { metadata } = snapshot ?? {};
  const fields = [
    `hard state: ${describeHardState(hardState)}`,
    `entries to persist: ${describeIndexes(entries)}`,
    `entries to apply: ${describeIndexes(committedEntries)}`,
    `messages: ${messages.map(describeInput).join('; ') || 'none'}`,
    `snapshot: ${metadata === undefined ? 'none' : `${metadata.index}@${metadata.term}`}`,
  ];
  return fields.join('; ');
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
  return entries.length <= 2
    ? describeIndexes(entries)
    : describeIndexes([entries[0]!, entries.at(-1)!]).replace(' ', ' to ');
}
