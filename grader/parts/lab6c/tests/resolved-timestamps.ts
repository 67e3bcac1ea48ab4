import { gradedTest } from '#grader/catalogue/define-test';
import { printDistinctly, similarKeysUpTo } from '#grader/parts/scenarios/awkward-data';
import {
  committed,
  committedPut,
  lockedBy,
  removedValue,
  rolledBack,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { spanner } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, PADDING_MAX, among, padding } from '#harness/scenario/padding';
import { WriteKind } from '#kit/mvcc/write';
import { quantity } from '#kit/quantity';
import { printTimestamp } from '#kit/timestamp';

import { changeAt } from './scenarios/compare-changes';
import { FeedRegion, MINUTE, type Moment } from './scenarios/feed-region';
import { followRandomRegion } from './scenarios/random-region';
import { otherKeys } from './scenarios/source-history';
import { locksOfTwoRegions } from './several-feeds';

const DEFAULTS = { ...SCRIPTED_DEFAULTS, references: spanner('section 4.1.3'), docsAnchor: 'the-resolved-timestamp' };

export const oldestLock = gradedTest('lab6c', 'oldest-lock', {
  ...DEFAULTS,
  title: 'The resolved timestamp is held back by the oldest lock, and never decreases',
  points: 10,
  settings: [PADDING],
  async run(context) {
    for (const part of [
      earlierLocks,
      laterLocks,
      repeatedLocks,
      changedTwice,
      lateLock,
      withoutLocks,
      similarLocks,
      manyLocks,
    ])
      await context.part(part);
    for (const actor of [3, 4, 5, 6, 7])
      await context.part((part) => followRandomRegion(part, actor, { resolved: 'latest' }));
    await context.part(locksOfTwoRegions);
    await context.part(lockDuringCall);
    await context.part(longLock);
    await context.part(locksInLongBacklog);
  },
});

async function earlierLocks(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [lockedBy('a', 60n), lockedBy('b', 50n), lockedBy('c', 70n)]);
  const feed = region.feed({ from: 10n });
  await feed.expectResolved(50n, 'The region had locks of the transactions 50, 60 and 70 when the feed began.');
  await region.apply(unlocked('b'), rolledBack('b', 50n), removedValue('b', 50n));
  await feed.expectResolved(60n, 'Transaction 50 was rolled back. The transactions 60 and 70 still have locks.');
}

async function laterLocks(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed();
  await feed.next();
  region.lastTimestamp = 120n;
  await region.apply(
    storedValue('a', '1', 110n),
    lockedBy('a', 110n),
    storedValue('b', '1', 110n),
    lockedBy('b', 110n),
  );
  await feed.expectResolved(110n, 'Transaction 110 has locked "a" and "b".');
  region.lastTimestamp = 130n;
  await region.apply(committed('a', WriteKind.Put, 110n, 130n), unlocked('a'));
  // The record of "a" tells a feed that "b" will be committed at 130, too.
  await feed.expectResolved(110n, 'Transaction 110 has committed "a". Its lock of "b" is still there.', () => 129n);
  await region.apply(committed('b', WriteKind.Put, 110n, 130n), unlocked('b'));
  await region.expectPresent(feed, 'Transaction 110 has committed all of its keys, and there are no other locks.');
}

async function repeatedLocks(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [lockedBy('a', 90n)]);
  const feed = region.feed();
  await feed.next();
  await region.apply(lockedBy('a', 90n, { ttlMs: 20_000 }));
  await feed.expectResolved(90n, 'The client of transaction 90 has extended the TTL of its lock.');
  await region.apply(unlocked('a'), rolledBack('a', 90n));
  await region.expectPresent(feed, 'Transaction 90 was rolled back, and there are no other locks.');
}

/** A lock changes more than once between two calls: only its last state counts. */
async function changedTwice(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [lockedBy('a', 90n)]);
  const feed = region.feed();
  await feed.next();
  region.lastTimestamp = 120n;
  await region.apply(committed('a', WriteKind.Delete, 90n, 110n), unlocked('a'));
  await region.apply(lockedBy('a', 115n));
  await feed.expectResolved(
    115n,
    'Since the last call, transaction 90 has unlocked "a", and then transaction 115 has locked it.',
  );
  region.lastTimestamp = 130n;
  await region.apply(rolledBack('a', 115n), unlocked('a'));
  await region.apply(lockedBy('a', 122n), lockedBy('b', 122n));
  await region.apply(committed('a', WriteKind.Delete, 122n, 125n), unlocked('a'));
  await region.apply(committed('b', WriteKind.Delete, 122n, 125n), unlocked('b'));
  await region.expectPresent(
    feed,
    'Since the last call, transaction 115 was rolled back. ' +
      'Then transaction 122 has locked "a" and "b", and has committed both. No lock is left.',
  );
}

/** A transaction started before the resolved timestamp but takes its lock later, so it commits after that timestamp. */
async function lateLock(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed({ from: 80n });
  const { resolved } = await feed.next();
  await region.apply(storedValue('a', '1', 70n), lockedBy('a', 70n));
  await feed.expectResolved(
    resolved,
    `After the resolved timestamp ${printTimestamp(resolved)}, a slow client has locked "a" for transaction 70.`,
  );
  const other = region.feed({ from: resolved });
  await other.expectResolved(
    resolved,
    `Another feed begins at ${printTimestamp(resolved)}. The region has a lock of transaction 70.`,
  );
}

/** A lock that is newer than the timestamp of one call must still hold back the later calls. */
async function lockDuringCall(context: ScenarioContext): Promise<void> {
  for (const call of ['first', 'second']) {
    const region = await FeedRegion.start(context);
    const feed = region.feed();
    if (call === 'second') await feed.next();
    let start = 0n;
    region.plan('after the first answer of the host', async () => {
      start = region.allocate();
      await region.apply(storedValue('a', '1', start), lockedBy('a', start));
    });
    await feed.next();
    await region.endPlan();
    await feed.expectResolved(
      start,
      `Transaction ${printTimestamp(start)} has started and locked "a" during the ${call} call of next(). ` +
        'Its lock is still there.',
    );
  }
}

async function withoutLocks(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, committedPut('a', '1', 5n, 6n));
  await region.expectPresent(region.feed(), 'The region has no locks. The host has just allocated a timestamp.');
}

/**
 * Two keys that are easy to confuse have locks. One feed finds them in the applied batches, and a later feed in its
 * first scan.
 */
async function similarLocks(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context);
  const feed = region.feed();
  await feed.next();
  for (const [one, other] of similarKeysUpTo(1_000)) {
    const [older, newer] = [region.lastTimestamp + 10n, region.lastTimestamp + 20n];
    region.lastTimestamp += 30n;
    await region.apply(lockedBy(one, older), lockedBy(other, newer));
    const why =
      `Transaction ${older} has locked ${printDistinctly(one)}, and transaction ${newer} has locked another key, ` +
      `${printDistinctly(other)}.`;
    const later = region.feed();
    for (const each of [feed, later]) await each.expectResolved(older, why);
    await region.apply(unlocked(one), rolledBack(one, older));
    for (const each of [feed, later])
      await each.expectResolved(newer, `${why} Then transaction ${older} was rolled back.`);
    await region.apply(unlocked(other), rolledBack(other, newer));
  }
}

/** With more, a plain feed that searches a list for each lock would time out. */
const LOCKS_PER_CALL = 2_200;

/** The oldest lock is the last of many. One feed finds them in batches, and a later feed in its first scan. */
async function manyLocks(context: ScenarioContext): Promise<void> {
  // This lock keeps the first feed from promising more than 40 until all others are there.
  const region = await FeedRegion.start(context, [lockedBy('x', 40n)], 0);
  const first = region.feed();
  await first.next();
  const others = otherKeys(padding(context, 'other locks'));
  for (let done = 0; done < others.length; done += LOCKS_PER_CALL) {
    if (done > 0) await first.next();
    await region.applyAll([others.slice(done, done + LOCKS_PER_CALL).map((key) => lockedBy(key, 70n))]);
  }
  await region.apply(lockedBy('y', 60n), lockedBy('z', 50n), unlocked('x'));
  const feeds = [first, region.feed()];
  const why = `Transaction 70 has locked ${quantity(others.length, 'key')}. Then 60 locked "y", and 50 locked "z".`;
  for (const feed of feeds) await feed.expectResolved(50n, why);
  await region.apply(unlocked('z'));
  for (const feed of feeds) await feed.expectResolved(60n, `${why} Now "z" is unlocked.`);
  await region.applyAll([[...others.slice(1, LOCKS_PER_CALL).map(unlocked), unlocked('y')]]);
  if (others.length === 0) return;
  for (const feed of feeds) await feed.expectResolved(70n, `${why} Now only locks of transaction 70 are left.`);
}

/** Keys change their locks among many other batches. For each key, only its last operation counts. */
async function locksInLongBacklog(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [lockedBy('x', 40n)], 0);
  const feed = region.feed();
  await feed.next();
  const others = otherKeys(padding(context, 'other locks', PADDING_MAX / 2));
  const passing = others.flatMap((key) => [[lockedBy(key, 70n)], [unlocked(key)]]);
  const first = [lockedBy('w', 41n), lockedBy('y', 42n), unlocked('x')];
  const last = [unlocked('w'), unlocked('y'), lockedBy('x', 50n), lockedBy('y', 60n)];
  const own = [...first, ...last].map((operation) => [operation]);
  await region.applyAll(among(own, passing, 'around'));
  const why =
    `Since the last call, ${quantity(others.length, 'other key')} and "w" were locked and unlocked. ` +
    '"x" was unlocked, and then locked by 50. "y" was locked by 42, unlocked, and locked by 60.';
  await feed.expectResolved(50n, why);
  await region.apply(unlocked('x'));
  await feed.expectResolved(60n, `${why} Now "x" is unlocked.`);
}

/** A lock stays for hours, while other locks come and go. Then its transaction commits at an early timestamp. */
async function longLock(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [storedValue('z', '1', 50n), lockedBy('z', 50n)], 0);
  const feed = region.feed();
  await feed.next();
  const others = otherKeys(padding(context, 'calls with other locks', MANY));
  for (const [i, key] of others.entries()) {
    region.lastTimestamp += MINUTE;
    await region.apply(lockedBy(key, region.allocate()), ...others.slice(Math.max(0, i - 1), i).map(unlocked));
    await feed.expectResolved(
      50n,
      `The lock of transaction 50 has stayed for ${quantity(i + 1, 'call')}, a minute apart.`,
    );
  }
  await region.apply(committed('z', WriteKind.Put, 50n, 60n), unlocked('z'), ...others.slice(-1).map(unlocked));
  const why = `After ${quantity(others.length, 'call')}, transaction 50 has committed at 60. No lock is left.`;
  await feed.expectNext({ changes: [changeAt('z', '1', 60n)], why });
  await region.expectPresent(feed, why);
}

export const meanwhile = gradedTest('lab6c', 'meanwhile', {
  ...DEFAULTS,
  title: 'No change is missed if transactions commit while the feed waits for its host',
  points: 10,
  async run(context) {
    for (const moment of MOMENTS)
      for (const begin of [inOnePhase, inTwoPhases, inBothPhases])
        await context.part(async () => {
          for (const call of ['first', 'second'] as const)
            await commitDuring(call, moment, { region: await FeedRegion.start(context), begin });
        });
  },
});

/**
 * The moments during a call at which a transaction commits. An efficient feed awaits two host responses per call, but a
 * feed that awaits more must not miss changes either.
 */
const MOMENTS: readonly Moment[] = [
  'after the first answer of the host',
  'after the second answer of the host',
  'after the third answer of the host',
  'after read() has taken its batches, and before it has opened the reader',
];

/**
 * Starts a transaction before the feed's call.
 * @returns a function that commits it and returns the commit timestamp
 */
type Begin = (region: FeedRegion) => Promise<() => Promise<bigint>>;

const inOnePhase: Begin = async (region) => async () => {
  const [start, commit] = [region.allocate(), region.allocate()];
  await region.apply(...committedPut('a', '1', start, commit));
  return commit;
};

/**
 * A transaction that locks its key and gets its commit timestamp before the feed's call, and commits during the call.
 */
const inTwoPhases: Begin = async (region) => {
  const start = region.allocate();
  await region.apply(storedValue('a', '1', start), lockedBy('a', start));
  const commit = region.allocate();
  return async () => {
    await region.apply(committed('a', WriteKind.Put, start, commit), unlocked('a'));
    return commit;
  };
};

/**
 * A transaction that gets its start timestamp before the feed's call, and both locks and commits its key during the
 * call.
 */
const inBothPhases: Begin = async (region) => {
  const start = region.allocate();
  return async () => {
    await region.apply(storedValue('a', '1', start), lockedBy('a', start));
    const commit = region.allocate();
    await region.apply(committed('a', WriteKind.Put, start, commit), unlocked('a'));
    return commit;
  };
};

/**
 * Commits a transaction during a call. The checked feed verifies that no change arrives after the resolved timestamp
 * has passed it.
 */
async function commitDuring(
  call: 'first' | 'second',
  moment: Moment,
  { region, begin }: { readonly region: FeedRegion; readonly begin: Begin },
): Promise<void> {
  const feed = region.feed();
  if (call === 'second') await feed.next();
  const end = await begin(region);
  let commit = 0n;
  region.plan(moment, async () => void (commit = await end()));
  const { changes } = await feed.next();
  await region.endPlan();
  const why =
    `A transaction has committed "a" during the ${call} call of next(): ${moment}. ` +
    'This call did not return the change, so the next one must.';
  if (changes.length === 0) await feed.expectNext({ changes: [changeAt('a', '1', commit)], why });
  await region.expectProgress(feed, (await feed.next()).resolved, commit);
}
