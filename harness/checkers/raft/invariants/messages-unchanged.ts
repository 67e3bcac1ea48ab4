import { printBoth } from '#harness/checkers/difference';
import { violated } from '#harness/checkers/raft/raft-invariant';
import { describeMessage } from '#kit/raft/message';
import type { Message } from '#kit/wire/raft';

/**
 * Checks that messages do not change after a node has handed them out. A message changes if it shares an array or an
 * object with the node's state. While it waits for a disk write or is in flight, it could then come to promise state
 * that is not durable.
 */
export class MessagesUnchanged {
  /** Copies of the messages, taken when they were handed out. */
  readonly copies: readonly Message[];

  /** @param messages the messages that the node has just handed out */
  constructor(private readonly messages: readonly Message[]) {
    this.copies = messages.map(copyOf);
  }

  /** @throws RunFailed if a message has changed */
  check(node: number): void {
    const changed = this.copies.findIndex((copy, i) => !isSame(copy, this.messages[i]));
    if (changed < 0) return;
    const [expected, found] = printBoth(this.copies[changed], this.messages[changed], (message) =>
      message === undefined ? 'no message' : `"${describeMessage(message)}"`,
    );
    throw violated(
      'messages unchanged',
      'section 5.3',
      `Node ${node} handed out the message ${expected}. Expected the same ` +
        `message when it is sent and delivered, found ${found}: ` +
        'it shares an array or an object with the state of the node.',
      // The changed message may still be true.
      () => ({ unsafe: false }),
    );
  }
}

function copyOf(message: Message): Message {
  return { ...message, entries: message.entries.map((entry) => ({ ...entry })) };
}

function isSame(copy: Message, now: Message | undefined): boolean {
  return (
    now !== undefined &&
    copy.msgType === now.msgType &&
    copy.to === now.to &&
    copy.term === now.term &&
    copy.index === now.index &&
    copy.logTerm === now.logTerm &&
    copy.commit === now.commit &&
    copy.reject === now.reject &&
    copy.entries.length === now.entries.length &&
    copy.entries.every(({ index, term, entryType, data }, i) => {
      const entry = now.entries[i]!;
      return index === entry.index && term === entry.term && entryType === entry.entryType && data === entry.data;
    })
  );
}
