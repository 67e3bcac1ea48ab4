/**
 * Goal: a solution carries no state over from one region, feed or target to another, and handles large values.
 * Method: one instance of the solution serves several regions, feeds and targets, with equal timestamps.
 */
import { transactionsOf } from '#grader/parts/scenarios/changes/committed-changes';
import { committedPut, lockedBy, rolledBack, unlocked } from '#grader/parts/scenarios/mvcc/records';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Change } from '#kit/changes/change';

import { CheckedMerger } from './scenarios/checked-merger';
import { changeAt } from './scenarios/compare-changes';
import { type CheckedFeed, FeedRegion } from './scenarios/feed-region';
import { ModelTarget } from './scenarios/model-target';
import { change, loadCode } from './scenarios/source-history';

/**
 * More bytes than the maximum number of arguments of a call, so `String.fromCharCode(...bytes)` overflows the stack.
 */
const LARGE_BYTES = 500_000;

function largeChange(key: string, start: bigint, commit: bigint): Change {
  return { ...change(key, '', start, commit), value: new Uint8Array(LARGE_BYTES).fill(0xfe) };
}

/** Opens a feed of each region, as if both were on one store. */
function openFeeds(left: FeedRegion, right: FeedRegion): [CheckedFeed, CheckedFeed] {
  [left.laneName, right.laneName] = ['first feed', 'second feed'];
  return [left.feed(), right.feed({}, left)];
}

export async function twoRegions(context: ScenarioContext): Promise<void> {
  const left = await FeedRegion.start(context, committedPut('a', '1', 5n, 6n));
  const right = await FeedRegion.start(context, committedPut('x', '2', 5n, 6n));
  const [first, second] = openFeeds(left, right);
  const why = 'A store has feeds of two regions. Each transaction writes "a" in one region, and "x" in the other one.';
  await first.expectNext({ changes: [changeAt('a', '1', 6n)], why });
  await second.expectNext({ changes: [changeAt('x', '2', 6n)], why });
  const large = largeChange('x', 110n, 111n);
  left.lastTimestamp = right.lastTimestamp = 120n;
  await left.apply(...committedPut('a', '3', 110n, 111n));
  await right.apply(...committedPut('x', large.value!, 110n, 111n));
  await first.expectNext({ changes: [changeAt('a', '3', 111n)], why });
  const changes = [large];
  await second.expectNext({ changes, why });
  await right.feed({ from: 6n }, left).expectNext({ changes, why: `${why} Another reader begins at 6.` });
}

export async function locksOfTwoRegions(context: ScenarioContext): Promise<void> {
  const left = await FeedRegion.start(context, [lockedBy('a', 50n)]);
  const right = await FeedRegion.start(context, [lockedBy('x', 50n), lockedBy('y', 70n)]);
  const [first, second] = openFeeds(left, right);
  const why = 'A store has feeds of two regions. Transaction 50 has locked a key in each, and 70 one in the second.';
  for (const feed of [first, second]) await feed.expectResolved(50n, why);
  await right.apply(unlocked('x'), rolledBack('x', 50n));
  const later = `${why} Then transaction 50 was rolled back in the second region only.`;
  await second.expectResolved(70n, `${later} The feed of the second region is called.`);
  await first.expectResolved(50n, `${later} The feed of the first region is called.`);
}

export async function twoMergers(context: ScenarioContext): Promise<void> {
  const code = await loadCode(context);
  const [first, second] = [CheckedMerger.of(context, code, 'merger 1'), CheckedMerger.of(context, code, 'merger 2')];
  const [small, large] = [[change('a', '1', 4n, 5n)], [largeChange('a', 4n, 5n)]];
  first.add({}, small, 20n);
  second.add({}, large, 10n);
  const why = 'A program follows two clusters, each with a merger of its own.';
  second.expectTake(transactionsOf(large), 10n, 'order of changes', `${why} This is the second merger.`);
  first.expectTake(transactionsOf(small), 20n, 'order of changes', `${why} This is the first merger.`);
}

/** Copies a feed into one target, and then into two others at the same time. */
export async function severalTargets(context: ScenarioContext): Promise<void> {
  const code = (await loadCode(context)).load('#labs/lab6c/copy-changes');
  const copy = async (...changes: readonly Change[]): Promise<void> => {
    const transactions = transactionsOf(changes);
    const target = new ModelTarget(transactions);
    await code.copyChanges(target, { transactions, resolved: 10n });
    check(
      target.position === 10n,
      'copied once',
      () =>
        'A program copies feeds into several targets, each from the position 0 to the resolved timestamp 10. ' +
        `Expected the position 10 in each target, found ${target.position} in one.`,
      () => ({ unsafe: target.position > 10n }),
    );
  };
  await copy(largeChange('a', 4n, 5n));
  await Promise.all(['a', 'b'].map((key) => copy(change(key, '1', 4n, 5n), change(key, '2', 6n, 7n))));
}
