/** Clients that crash, and the clients that meet their locks. */
import { Draws } from '#grader/parts/scenarios/draws';
import { purpose } from '#harness/simulation/choices/choices';

import { CommitCases, KEYS, RECOVERY_MS_MAX } from './scenarios/cases';
import { type Fate, type Fates, SPLIT, at } from './scenarios/client-process';
import { leaveAndResolveLocks } from './scenarios/leftovers';
import { commitTest } from './commit-test';

const CRASH: Fate = 'is sent, and the client crashes';
const NO_CRASH: Fate = 'is not sent: the client crashes';
/** The requests of a resolver that faults hit. */
const RESOLVER_REQUESTS = [1, 2, 3, 4];
/** A retry may need this long after the locks are gone. */
const RETRY_MS = 1000;
const LEFTOVERS = purpose('commit: leftovers');
const RANDOM_CASES = 150;

export const crashedClient = commitTest('crashed-client', {
  title: 'If a client crashes at any request, a reader finishes or undoes its transaction within 5 seconds',
  points: 10,
  gate: true,
  docsAnchor: 'recovery',
  coveragePoints: ['a client crashed', 'a read met a lock'],
  async run(context) {
    const cases = await CommitCases.start(context);
    let longestMs = 0;
    // A reader of all keys sees all locks at once. A reader of the last key sees one.
    for (const first of [KEYS, ['f'], ['a']])
      for (const fate of [CRASH, NO_CRASH])
        await cases.eachRequest(fate, async (fault) => {
          cases.owner.inject(fault);
          await cases.owner.write(KEYS);
          const sinceMs = cases.cluster.nowMs;
          await cases.readAll(RECOVERY_MS_MAX, first);
          await cases.readAll();
          longestMs = Math.max(longestMs, cases.cluster.nowMs - sinceMs);
        });
    context.measure('virtual ms that a crash stops a reader', longestMs);
  },
});

export const blockedWriter = commitTest('blocked-writer', {
  title: 'A transaction that only writes gets past the locks of a crashed client',
  points: 5,
  docsAnchor: 'recovery',
  async run(context) {
    const cases = await CommitCases.start(context);
    await cases.eachRequest(CRASH, async (fault) => {
      cases.owner.inject(fault);
      await cases.owner.write(KEYS);
      const untilCommitted = async (): Promise<void> => {
        while ((await cases.other.write(['b', 'f'])).outcome?.kind !== 'committed') await context.simulation.sleep(100);
      };
      await cases.within(RECOVERY_MS_MAX + RETRY_MS, 'the repetition of an aborted write', untilCommitted());
      await cases.readAll();
    });
  },
});

export const twoCrashes = commitTest('two-crashes', {
  title: 'A reader that meets the locks of two or more crashed clients gives each transaction its own outcome',
  points: 5,
  docsAnchor: 'recovery',
  async run(context) {
    const cases = await CommitCases.start(context);
    for (const number of [2, 3, 4, 5])
      await cases.eachRequest(CRASH, async (fault) => {
        cases.owner.inject(fault);
        await cases.owner.write(['a', 'd']);
        cases.other.inject(at(number, CRASH));
        await cases.other.write(['b', 'f']);
        await cases.readAll();
      });
    for (let number = 1; number <= RANDOM_CASES; number++)
      await cases.one(() => leaveAndResolveLocks(context, cases, new Draws(context, LEFTOVERS, number)));
  },
});

export const failingResolver = commitTest('failing-resolver', {
  title: 'A transaction stays whole if the client that resolves it loses a message, meets a split, or crashes',
  points: 5,
  docsAnchor: 'recovery',
  async run(context) {
    const cases = await CommitCases.start(context);
    for (const fate of ['is lost', 'outage', SPLIT, 'split and loss', CRASH] as const)
      for (const target of RESOLVER_REQUESTS)
        await cases.eachRequest(CRASH, async (fault) => {
          cases.owner.inject(fault);
          await cases.owner.write(KEYS);
          await context.simulation.sleep(RECOVERY_MS_MAX);
          // In an outage, one node is unreachable for two seconds.
          const untilMs = cases.cluster.nowMs + 2000;
          let unreachable: number | undefined;
          const outage: Fates = (number, to) => {
            if (number === target) unreachable = to;
            return to === unreachable && cases.cluster.nowMs < untilMs ? 'is lost' : undefined;
          };
          if (fate === 'split and loss') cases.reader.inject(at(target, SPLIT), at(target + 1, 'is lost'));
          else cases.reader.inject(fate === 'outage' ? outage : at(target, fate));
          await cases.readAll();
        });
  },
});
