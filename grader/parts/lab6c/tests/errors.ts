import { gradedTest } from '#grader/catalogue/define-test';
import { committedPut, lockedBy } from '#grader/parts/scenarios/mvcc/records';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';

import { type CheckedFeed, FeedRegion } from './scenarios/feed-region';

const CALLS = ['first', 'second'] as const;

export const errors = gradedTest('lab6c', 'errors', {
  ...SCRIPTED_DEFAULTS,
  references: percolator('section 2.2'),
  title: 'A call that fails passes the error on, and leaves no reader open',
  points: 4,
  docsAnchor: 'errors',
  async run(context) {
    for (const part of [hostFails, diskFails]) await context.part(part);
  },
});

async function hostFails(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, committedPut('a', '1', 5n, 6n));
  for (const call of CALLS)
    for (const fault of ['timestamp()', 'read()'] as const)
      for (const error of [
        new Unavailable('the cluster does not answer'),
        new TypeKVError('DiskError', 'the disk cannot be read'),
        new Error('this store does not lead the region'),
      ]) {
        const feed = await feedBefore(call, region);
        region.fault = { call: fault, error };
        await feed.expectSameError(
          error,
          `In the ${call} call of a feed, ${fault} of the host fails with ${String(error)}.`,
        );
      }
}

/** Injects a disk error at each access to the data in turn. */
async function diskFails(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [
    ...committedPut('a', '1', 5n, 6n),
    ...committedPut('b', '1', 7n, 8n),
    lockedBy('c', 9n),
  ]);
  for (const call of CALLS) {
    const feed = await feedBefore(call, region);
    await feed.next();
    const { accesses } = feed.readers.at(-1)!;
    for (let access = 1; access <= accesses; access++) {
      const failing = await feedBefore(call, region);
      region.fault = access;
      await failing.expectError(
        `In the ${call} call of a feed, the disk fails at access ${access} of ${accesses} to the data.`,
        () => failing.readers.some(({ hasFailed }) => hasFailed),
      );
    }
  }
}

/** Prepares a feed so that its next call is `call` and finds several changes. */
async function feedBefore(call: (typeof CALLS)[number], region: FeedRegion): Promise<CheckedFeed> {
  const feed = region.feed();
  if (call === 'first') return feed;
  await feed.next();
  for (const keys of [['a', 'b'], ['a']]) {
    const [start, commit] = [region.allocate(), region.allocate()];
    await region.apply(...keys.flatMap((key) => committedPut(key, '2', start, commit)));
  }
  return feed;
}
