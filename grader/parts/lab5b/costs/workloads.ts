import type { Counts } from '#grader/costs/units';
import { type Workload, defineWorkloads } from '#grader/costs/workload';
import { MeteredGroup, groupRetention, withLeader } from '#grader/parts/scenarios/meters/metered-group';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';

const READS = { usesReadies: true, checkQuorum: true, readsWithoutLog: true };
const AT_ONCE = 20;

function read(group: MeteredGroup, id: number, name: string): void {
  group.act(id, (node) => node.readIndex(bytesOf(name)));
}

function takeReadable(group: MeteredGroup, id: number): number {
  return group.act(id, (node) => node.takeReadable()).length;
}

/** Without this part, each read is an entry of the log. */
function throughLog(reads: number): (context: ScenarioContext, size: number) => Promise<Counts> {
  return withLeader({ usesReadies: true }, (group) => group.countRoundTrips(() => group.proposeMany(reads)));
}

/** The second read comes at once after the round of the first one. */
async function readWithLease(context: ScenarioContext): Promise<Counts> {
  let nowMs = 0;
  const lease = { now: () => nowMs, tickMs: 10, maxDrift: 0.1 };
  const group = await MeteredGroup.of(context, { ...READS, committed: 0, lease });
  // A node that starts gives no vote until any earlier promise has ended.
  nowMs += 2 * group.electionTicks * lease.tickMs;
  await group.elect(1);
  await group.heartbeats(2);
  await group.count(() => read(group, 1, 'first'));
  takeReadable(group, 1);
  return group.countRoundTrips(
    () => read(group, 1, 'second'),
    () => takeReadable(group, 1) > 0,
  );
}

export const workloads: readonly Workload[] = defineWorkloads('lab5b', {
  'many-reads': {
    function: 'readIndex',
    work: `${AT_ONCE} reads that arrive at once`,
    docs: 'docs/lab5b.md#one-round-for-many-reads',
    factors: { messages: 2.5 },
    gain: {
      unit: 'messages',
      what: `messages for ${AT_ONCE} reads at once`,
      baseline: { name: 'through the log', run: throughLog(AT_ONCE) },
    },
    run: withLeader(READS, (group) =>
      group.count(() => {
        for (let i = 0; i < AT_ONCE; i++) read(group, 1, `read ${i}`);
      }),
    ),
  },
  lease: {
    function: 'readIndex',
    work: 'a read during a lease',
    docs: 'docs/lab5b.md#leases',
    // A leader may begin a round to extend its lease, as long as the read does not wait for it.
    factors: { messages: Infinity },
    gain: {
      unit: 'round trips',
      what: 'round trips for a read during a lease',
      baseline: { name: 'through the log', run: throughLog(1) },
    },
    run: readWithLease,
  },
  kept: groupRetention(
    { function: 'readIndex', round: "a leader's and a follower's read" },
    READS,
    async (group, number) => {
      for (const id of [1, 2]) {
        read(group, id, `read ${number}`);
        await group.settle();
        takeReadable(group, id);
      }
    },
  ),
});
