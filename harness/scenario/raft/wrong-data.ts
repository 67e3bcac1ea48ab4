import { printObject } from '#harness/scenario/print-object';
import { type RunFailed, crash } from '#harness/scenario/verdict';
import { messageName } from '#kit/raft/message';
import type { Entry, Message } from '#kit/wire/raft';

/**
 * A node sent an entry whose data are no bytes. Without this failure, given code would throw when it copies them, and
 * name no reason.
 */
export function wrongData({ from, msgType }: Message, { index, data }: Entry): RunFailed {
  const found = `node ${from} sent ${messageName(msgType)} with entry ${index}, whose data are ${printObject(data)}`;
  return crash('exception', `Expected the data of each entry to be a Uint8Array; ${found}.`);
}
