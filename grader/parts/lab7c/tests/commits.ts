/** Clients that stay alive. */
import { check } from '#harness/scenario/check';

import { CLEANUP_MS_MAX, CommitCases, KEYS, RECOVERY_MS_MAX } from './scenarios/cases';
import { type Fate, type Fates, PAUSE_MS, at } from './scenarios/client-process';
import { COMMIT_MS_MAX } from './scenarios/commit-session';
import { commitTest } from './commit-test';

const SLOW: Fate = 'is delayed by 90 ms';
const PAUSE: Fate = 'is held for 6 s, because the client is paused';
/** Two competing commits end within this time, unless they wait for a TTL. */
const RACE_MS_MAX = 1000;

export const commits = commitTest('commits', {
  title: 'A transaction without competitors commits, and others can read its keys',
  points: 5,
  gate: true,
  docsAnchor: 'atomicity',
  async run(context) {
    const cases = await CommitCases.start(context);
    const { cluster, owner } = cases;
    for (const keys of [['a'], ['a', 'b'], KEYS])
      await cases.one(async () => {
        const begun = await owner.begin();
        const [requests, sinceMs] = [cluster.requests, cluster.nowMs];
        const entry = await cases.within(COMMIT_MS_MAX, 'commit', owner.write(keys, begun));
        const tookMs = cluster.nowMs - sinceMs;
        cases.expectCommitted(entry, 'Nothing has failed');
        await context.simulation.sleep(CLEANUP_MS_MAX);
        await cases.readAll(CLEANUP_MS_MAX);
        if (keys !== KEYS) return;
        context.measure('virtual ms per commit of 4 keys', tookMs);
        context.measure('requests per commit of 4 keys', cluster.requests - requests);
      });
  },
});

export const conflicts = commitTest('conflicts', {
  title: 'A write conflict aborts a transaction and leaves no lock in the way, and two transactions do not deadlock',
  points: 5,
  docsAnchor: 'progress',
  async run(context) {
    const cases = await CommitCases.start(context);
    for (const key of KEYS)
      await cases.one(async () => {
        const begun = await cases.owner.begin();
        cases.expectCommitted(await cases.other.write([key]), 'Nothing has failed');
        const { outcome } = await cases.within(
          CLEANUP_MS_MAX,
          'a commit with a conflict',
          cases.owner.write(KEYS, begun),
        );
        check(outcome?.kind === 'aborted', 'true outcomes', () => `Expected "aborted" after a conflict on "${key}".`);
        await cases.readAll(CLEANUP_MS_MAX);
      });
    // With the right two delays, each transaction gets one of the common keys.
    for (const slow of [1, 2, 3, 4])
      await cases.eachRequest(SLOW, (fates) => {
        cases.owner.inject(fates);
        cases.other.inject((number) => (number === slow ? SLOW : undefined));
        const both = Promise.all([cases.owner.write(['a', 'd', 'f']), cases.other.write(['b', 'd', 'f'])]);
        return cases.within(RACE_MS_MAX, 'a race of two commits', both);
      });
  },
});

export const readers = commitTest('readers', {
  title:
    'Readers keep their snapshots, and do not abort a client that is alive, also if it is slow and has begun long ago',
  points: 10,
  docsAnchor: 'snapshot-isolation',
  coveragePoints: ['a read met a lock'],
  async run(context) {
    const cases = await CommitCases.start(context);
    const commitAfter = async (ageMs: number, fates: Fates): Promise<void> => {
      const begun = await cases.owner.begin();
      await context.simulation.sleep(ageMs);
      cases.owner.inject(fates);
      // The first and the last key have their own readers, so that a lock on one does not stop the reads of the other.
      const work = cases.whileReading(cases.owner.write(KEYS, begun), 1, ['a']);
      const entry = await cases.within(COMMIT_MS_MAX, 'commit', cases.whileReading(work, 1, ['f'], cases.other));
      const age = ageMs === 0 ? '' : `The transaction was ${ageMs / 1000} s old when commit was called. `;
      const why = `${age}Its client was slow but alive. The other clients only read, and resolve must not roll back`;
      cases.expectCommitted(entry, `${why} a live transaction`);
      await cases.readAll();
    };
    await cases.eachRequest(SLOW, (fates) => commitAfter(0, fates));
    for (const ageMs of [0, 30_000]) await cases.one(() => commitAfter(ageMs, () => SLOW));
  },
});

const ONE_FAILURE: readonly Fate[] = ['is lost', 'is refused', 'is executed, but its answer is lost'];

function despiteOne(name: string, title: string, points: number, fates: readonly Fate[]) {
  return commitTest(name, {
    title,
    points,
    docsAnchor: 'progress',
    async run(context) {
      const cases = await CommitCases.start(context);
      for (const fate of fates)
        await cases.eachRequest(fate, async (fault) => {
          cases.owner.inject(fault);
          const entry = await cases.within(COMMIT_MS_MAX, 'commit', cases.owner.write(KEYS));
          cases.expectCommitted(entry, 'One request has failed, and there is no other transaction');
          await cases.readAll();
        });
    },
  });
}

export const lostMessage = despiteOne(
  'lost-message',
  'A transaction commits although any one request or answer is lost',
  5,
  ONE_FAILURE,
);

export const splits = despiteOne('splits', 'A transaction commits although its regions are split at any request', 5, [
  'meets a split of all regions',
]);

export const outages = commitTest('outages', {
  title: 'The outcome is true if a store becomes unreachable at any request, also if that request arrives late',
  points: 10,
  docsAnchor: 'outcomes',
  coveragePoints: ['an outcome was unknown', 'an outcome was aborted'],
  async run(context) {
    const cases = await CommitCases.start(context);
    for (const first of [...ONE_FAILURE, 'arrives after its timeout'] as const)
      for (const later of ['is lost', 'is refused'] as const)
        await cases.eachRequest(first, async (fault) => {
          let unreachable: number | undefined;
          cases.owner.inject((number, to) => {
            if (to === unreachable) return later;
            const fate = fault(number, to);
            if (fate !== undefined) unreachable = to;
            return fate;
          });
          await cases.within(COMMIT_MS_MAX, 'commit', cases.owner.write(KEYS));
          await context.simulation.sleep(CLEANUP_MS_MAX);
          for (const deliver of cases.owner.life.process.late) await deliver();
          cases.owner.end();
          await cases.readAll();
        });
  },
});

export const pausedClient = commitTest('paused-client', {
  title: 'The outcome is true if the client is paused at any request, and readers take it for dead',
  points: 10,
  docsAnchor: 'outcomes',
  coveragePoints: ['an outcome was aborted'],
  async run(context) {
    const cases = await CommitCases.start(context);
    const commitDespite = async (faults: readonly Fates[], keysRead: string[]): Promise<void> => {
      cases.owner.inject(...faults);
      const limitMs = PAUSE_MS + COMMIT_MS_MAX + RECOVERY_MS_MAX;
      await cases.within(limitMs, 'commit', cases.whileReading(cases.owner.write(KEYS), 500, keysRead));
      await cases.readAll();
    };
    await cases.eachRequest(PAUSE, (pause) => commitDespite([pause], KEYS));
    // A reader decides the transaction between two attempts of a request. It reads one key, so other locks stay.
    for (const fate of ONE_FAILURE)
      await cases.eachRequest(fate, (failure, target) => commitDespite([failure, at(target + 1, PAUSE)], ['d']));
  },
});
