import { bytesOf } from '#kit/bytes';
import { readCommand, writeCommand } from '#kit/store/command';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { AppliedWrites, StoreSubscriptions } from './applied-writes';

const HEADER = { regionId: 1, peer: undefined, regionEpoch: undefined, term: 0 };

const put = (key: string, bytes = 1): RaftCmdRequest =>
  writeCommand(HEADER, [{ type: 'put', cf: 'default', key: bytesOf(key), value: new Uint8Array(bytes) }]);

function keysIn(batches: ReturnType<ReturnType<AppliedWrites['follow']>['take']>): string[] | undefined {
  return batches?.flat().map(({ key }) => new TextDecoder().decode(key));
}

test('a follower gets each batch once, when it is written, and none from before', () => {
  const writes = new AppliedWrites();
  writes.accept(put('before'));
  writes.written();
  const follower = writes.follow();
  writes.accept(put('a'));
  expect(keysIn(follower.take())).toEqual([]);
  writes.written();
  writes.accept(put('b'));
  writes.written();
  expect(keysIn(follower.take())).toEqual(['a', 'b']);
  expect(keysIn(follower.take())).toEqual([]);
});

test.each<[string, (writes: AppliedWrites, budget: StoreSubscriptions) => void]>([
  ['the region gets a snapshot', (writes) => writes.interrupt()],
  [
    'it has taken nothing for a minute',
    (_, budget) => {
      for (let tick = 0; tick <= 1_200; tick++) budget.tick();
    },
  ],
  [
    'more than 64 MiB wait for it',
    (writes) => {
      for (let i = 0; i < 5; i++) writes.accept(put('large', 16 * 1024 * 1024));
      writes.written();
    },
  ],
])('a follower is told that batches are missing if %s', (_, happens) => {
  const writes = new AppliedWrites();
  const budget = new StoreSubscriptions();
  const follower = writes.follow(budget);
  happens(writes, budget);
  writes.accept(put('later'));
  writes.written();
  expect(follower.take()).toBeUndefined();
  expect(follower.isLost).toBe(true);
});

test('the subscriptions of all regions share one limit, and the one that buffers most is dropped', () => {
  const budget = new StoreSubscriptions(100_000);
  const followers = [60_000, 30_000, 30_000].map((bytes) => {
    const writes = new AppliedWrites();
    const follower = writes.follow(budget);
    writes.accept(put('a', bytes));
    writes.written();
    return follower;
  });
  expect(followers.map((follower) => keysIn(follower.take()))).toEqual([undefined, ['a'], ['a']]);
});

test('tiny writes count with the memory of their objects, so their number is limited, too', () => {
  const writes = new AppliedWrites();
  const follower = writes.follow(new StoreSubscriptions(100_000));
  for (let i = 0; i < 1_000; i++) writes.accept(put('a'));
  writes.written();
  expect(follower.isLost).toBe(true);
});

test('a follower gets a batch that was on its way to the disk when it subscribed', () => {
  const writes = new AppliedWrites();
  writes.accept(put('a'));
  const follower = writes.follow();
  writes.written();
  expect(keysIn(follower.take())).toEqual(['a']);
});

test('a read publishes the batches that Raft counts as applied, and no others', () => {
  const writes = new AppliedWrites();
  const follower = writes.follow();
  writes.accept(put('a'), 5);
  writes.accept(readCommand(HEADER), 5);
  expect(keysIn(follower.take())).toEqual([]);
  writes.accept(readCommand(HEADER), 6);
  expect(keysIn(follower.take())).toEqual(['a']);
});
