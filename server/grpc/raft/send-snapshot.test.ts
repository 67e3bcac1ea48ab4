import { EventEmitter } from 'node:events';
import { connectivityState } from '@grpc/grpc-js';
import type { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import { RaftMessage, type SnapshotChunk } from '#kit/wire/raft-server';

import { sendSnapshot } from './send-snapshot';

async function* chunks(): AsyncGenerator<Uint8Array> {
  yield new Uint8Array(2 ** 20);
  yield new Uint8Array(100_000);
}

/**
 * The timeout applies to each message of the stream. If a message were a whole chunk, a snapshot could never finish on
 * a slow network.
 */
test('a snapshot is sent in messages of at most 64 KiB, and the last one has no data', async () => {
  const sizes: number[] = [];
  const snapshot = (done: (error: null) => void): unknown =>
    Object.assign(new EventEmitter(), {
      write: ({ data }: SnapshotChunk) => sizes.push(data.length) > 0,
      end: () => done(null),
    });
  const client = {
    snapshot,
    getChannel: () => ({ getConnectivityState: () => connectivityState.READY }),
  } as unknown as TinyKvClient;
  await sendSnapshot(client, RaftMessage.create({}), chunks());
  expect(Math.max(...sizes)).toBe(64 * 1024);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(2 ** 20 + 100_000);
  expect(sizes.lastIndexOf(0)).toBe(sizes.length - 1);
});
