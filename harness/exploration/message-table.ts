import { wrongData } from '#harness/scenario/raft/wrong-data';
import { toHex } from '#kit/bytes';
import type { Entry, Message } from '#kit/wire/raft';

/** Numbers messages by their content: equal messages have the same number. */
export class MessageTable {
  private readonly numbers = new Map<string, number>();
  private readonly messages: Message[] = [];

  number(message: Message): number {
    const key = keyOf(message);
    let number = this.numbers.get(key);
    if (number === undefined) {
      number = this.messages.push(copyOf(message)) - 1;
      this.numbers.set(key, number);
    }
    return number;
  }

  /** Returns a fresh copy of a message, for delivery to a receiver. */
  copy(number: number): Message {
    return copyOf(this.messages[number]!);
  }

  receiver(number: number): number {
    return this.messages[number]!.to;
  }
}

function keyOf(message: Message): string {
  const { msgType, from, to, term, logTerm, index, commit, reject, entries, context } = message;
  const which = context === undefined ? '' : toHex(context);
  return (
    `${msgType} ${from} ${to} ${term} ${logTerm} ${index} ${commit} ${reject} ${which} ` +
    `${entries.map((entry) => keyOfEntry(entry, message)).join()}`
  );
}

function keyOfEntry(entry: Entry, message: Message): string {
  const { index, term, entryType, data } = entry;
  if (typeof (data as Partial<Uint8Array> | undefined)?.[Symbol.iterator] !== 'function')
    throw wrongData(message, entry);
  return `${index}@${term} ${entryType} ${toHex(data)}`;
}

function copyOf(message: Message): Message {
  return { ...message, entries: message.entries.map((entry) => ({ ...entry })) };
}
