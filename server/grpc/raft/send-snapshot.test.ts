import { EventEmitter } from 'node:events';
import { RaftMessage, type SnapshotChunk } from '#kit/wire/raft-server';

import { sendSnapshot } from './send-snapshot';

async function* chunks(): AsyncGenerator<Uint8Array> {
  for (let i = 0; i < 3; i++) yield new Uint8Array(2 ** 20);
  yield new Uint8Array(100_000);
}

afterEach(() => jest.restoreAllMocks());

/** The sizes of the messages of a snapshot, if each takes `milliseconds`. */
async function sizesOfMessages(milliseconds: number): Promise<number[]> {
  const sizes: number[] = [];
  jest.spyOn(performance, 'now').mockImplementation(() => sizes.length * milliseconds);
  const snapshot = (_headers: unknown, done: (error: null) => void): unknown =>
    Object.assign(new EventEmitter(), {
      write: ({ data }: SnapshotChunk, written: () => void) => {
        sizes.push(data.length);
        written();
      },
      end: () => done(null),
    });
  const channel = { connectWithin: async () => ({ isOpen: true, client: { snapshot } }) };
  await sendSnapshot(channel as never, RaftMessage.create({}), chunks());
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(3 * 2 ** 20 + 100_000);
  expect(sizes.lastIndexOf(0)).toBe(sizes.length - 1);
  return sizes;
}

/**
 * The timeout applies to each message of the stream. If a message were a whole chunk, a snapshot could never finish on
 * a slow network.
 */
test('on a slow network, a snapshot is sent in messages of at most 64 KiB, and the last one has no data', async () => {
  expect(Math.max(...(await sizesOfMessages(2_000)))).toBe(64 * 1024);
});

test('on a fast network, the messages of a snapshot grow to whole chunks', async () => {
  expect((await sizesOfMessages(20)).slice(-3)).toEqual([2 ** 20, 100_000, 0]);
});
