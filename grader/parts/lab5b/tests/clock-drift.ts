/**
 * Goal: show students that a lease depends on bounded clock drift. Method: a leader gets a lease and is partitioned
 * away. The others elect a new leader as early as their clocks allow, and it commits an entry. Meanwhile the old leader
 * keeps receiving reads. The cases differ only in the speed of the clocks.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';

import { reliableLeaseMs } from './durations';
import { LEASE_MS_MAX, LeaseGroup, MAX_DRIFT, TICK_MS } from './lease-group';

const PROPERTY = 'clock drift';

/** The speeds of the clocks, in milliseconds counted per real second. */
interface Clocks {
  readonly leader: number;
  readonly others: number;
}

const WITHIN: readonly Clocks[] = [
  { leader: 1000, others: 1000 },
  { leader: 1000 * (1 - MAX_DRIFT), others: 1000 * (1 + MAX_DRIFT) },
];
const ABOVE: Clocks = { leader: 500, others: 1000 };

export const clockDrift = gradedTest('lab5b', 'clock-drift', {
  title:
    'Leases are safe as long as no clock drifts more than the maximum; ' +
    'above it, an old leader reads old data with a lease, and never with ReadIndex',
  points: 8,
  references: thesis('section 6.4.1'),
  docsAnchor: 'clock-drift',
  async run(context) {
    for (const clocks of [...WITHIN, ABOVE]) await context.part(() => readIndexIsSafe(context, clocks));
    for (const clocks of WITHIN) await context.part(() => leaseIsSafe(context, clocks));
    await context.part(leaseFails);
  },
});

async function readIndexIsSafe(context: ScenarioContext, clocks: Clocks): Promise<void> {
  const { isOld, what } = await readWhileReplaced(context, clocks, false);
  check(
    !isOld,
    PROPERTY,
    () => `${what}. Expected that node 1 answers no read without a majority, found an answer.`,
    alwaysUnsafe,
  );
}

async function leaseIsSafe(context: ScenarioContext, clocks: Clocks): Promise<void> {
  const { isOld, what, leaderMs } = await readWhileReplaced(context, clocks, true);
  const message = (): string =>
    `${what}. No clock drifts more than ${100 * MAX_DRIFT} %. The round began ${leaderMs.toFixed(1)} ms ago on ` +
    `the clock of node 1. Expected that the lease was over after ${LEASE_MS_MAX.toFixed(1)} ms, found an answer ` +
    'with old data.';
  check(!isOld, PROPERTY, message, alwaysUnsafe);
}

/**
 * With more drift than allowed, the old leader serves a stale read. This is a limit of leases, not a bug in the
 * solution: by its own clock the lease is still valid.
 */
async function leaseFails(context: ScenarioContext): Promise<void> {
  const { isOld, what, leaderMs, group } = await readWhileReplaced(context, ABOVE, true);
  // With a short lease or long promises, even this clock is safe. Only `lease-length` judges these lengths.
  if (leaderMs > reliableLeaseMs(group.member(1))) return;
  const message = (): string =>
    `${what}. The clock of node 1 is much slower than the maximum drift allows, and shows that its lease still ` +
    'lasts. Expected that it answers without asking, found no answer.';
  check(isOld, PROPERTY, message);
}

interface Replacement {
  /** Whether node 1 answered a read after the next leader had committed an entry that node 1 does not have. */
  readonly isOld: boolean;
  /**
   * The time at which the new leader committed its entry, in milliseconds on the clock of node 1. It is measured from
   * the start of the heartbeat round that gave node 1 its lease.
   */
  readonly leaderMs: number;
  readonly what: string;
  readonly group: LeaseGroup;
}

async function readWhileReplaced(
  context: ScenarioContext,
  { leader, others }: Clocks,
  hasLeases: boolean,
): Promise<Replacement> {
  const group = await LeaseGroup.led(context, {
    size: 3,
    rateOf: (id) => (id === 1 ? leader : others) / 1000,
    // Give two followers opposite random numbers, so that one gets the shortest election timeout and the other the
    // longest. The solution decides which.
    configOf: (id) => ({ random: (bound) => (id === 3 ? bound - 1 : 0), ...(!hasLeases && { lease: null }) }),
  });
  await group.extendLease('first');
  group.isolate(1);
  const timeoutOf = (id: number): number => group.driver(id).node.inspect().electionTimeout;
  const next = timeoutOf(2) <= timeoutOf(3) ? 2 : 3;
  let [isReplaced, isOld] = [false, false];
  let [entry, leaderMs] = [Infinity, Infinity];
  await group.pass(3 * ELECTION_TICKS * TICK_MS, [2, 3], (ms) => {
    const { role, commit } = group.status(next);
    isReplaced = commit >= entry;
    if (isReplaced) leaderMs = Math.min(leaderMs, (ms * leader) / 1000);
    if (role === 'leader' && entry === Infinity) entry = group.propose(next, bytesOf('new')).index;
    const name = `after ${ms} ms`;
    group.read(1, name);
    isOld = isReplaced && group.appliedFor(name) !== undefined;
    return isOld;
  });
  const what =
    `While the clock of node 1 counts ${leader.toFixed(0)} ms, those of nodes 2 and 3 count ${others.toFixed(0)} ` +
    `ms. Node 1 was cut off, and node ${next} was elected and has committed an entry`;
  check(
    isReplaced,
    'elected leader',
    () => `Node 1 was cut off. Expected that node ${next} leads and commits an entry, found:\n${group.describe()}`,
  );
  return { isOld, leaderMs, what, group };
}
