/**
 * Goal: the timestamps of a replicated scheduler never go back, even when another member becomes the scheduler. Method:
 * simulate three members with crashes, pauses, partitions and drifting clocks. Some clients always ask the same member,
 * even after it was deposed.
 */
import assert from 'node:assert/strict';

import { Scheduler } from '#cluster/scheduler/scheduler';
import { SchedulerGroup } from '#cluster/scheduler-group/scheduler-group';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { Optimizations } from '#cluster/assemble-policies';
import { groupConfig } from '#cluster/profiles';
import { Store, type StoreEnvironment } from '#cluster/store/store';
import type { StoreConfig } from '#cluster/store/store-config';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { requireModule } from '#harness/testing/require-module';
import { SimulatedTransport } from '#harness/scenario/store/simulated-transport';
import { Unavailable } from '#kit/unavailable';

const CLUSTER_ID = 1;
const MEMBERS = [1, 2, 3];
/** The lease is longer than usual, so that leases would often overlap if a new scheduler did not wait. */
const LEASE_MS = 1_500;
const FAULTS_MS = 12_000;
const RUN_MS = 15_000;

interface Timestamps {
  /** A timestamp as one number; `undefined` from a member that is not the scheduler. */
  next(request: object): Promise<number | undefined>;
}

interface Run {
  count: number;
  schedulers: number;
  /**
   * The violations: each timestamp that was not greater than one that some client had already received when the request
   * began.
   */
  readonly wentBack: string[];
}

function scenario(run: Run): Scenario {
  return {
    id: 'timestamps of a replicated scheduler',
    faults: ['crash', 'pause', 'clock', 'loss', 'delay', 'clog', 'cut', 'partition', 'slow store'],
    maxEvents: 3_000_000,
    maxMilliseconds: 100_000,
    async run(context) {
      let incarnations = 0;
      const members = MEMBERS.map((storeId) =>
        context.store<Timestamps>(async ({ engine, runtime, messages }) => {
          const host = {
            receive: (arrived: Parameters<SchedulerGroup['receive']>[0]) => group.receive(arrived),
            sending: () => undefined,
          };
          const transport = new SimulatedTransport(messages, runtime, ++incarnations, host).facade();
          const group: SchedulerGroup = new SchedulerGroup(
            {
              storeId,
              founders: MEMBERS,
              wasInitialized: false,
              scheduler: { clusterId: CLUSTER_ID },
              leaseMs: LEASE_MS,
            },
            { createStore, Scheduler },
            {
              engine,
              runtime,
              transport,
              admits: () => Promise.resolve(true),
              wallClock: () => runtime.now(),
              failed: (error) => context.simulation.failWith(error),
              elected: () => {
                run.schedulers++;
                return () => undefined;
              },
            },
          );
          await group.start();
          return { next: () => nextTimestamp(group.calls) };
        }),
      );
      const clients = Array.from({ length: 6 }, () => context.client());
      await Promise.all(members.map((member) => member.start()));
      context.injectFaults(members, { untilMs: FAULTS_MS, longestMs: 2_500 });
      let greatest = -1;
      const ask = async (client: (typeof clients)[number], member: SimulatedNode<Timestamps>): Promise<boolean> => {
        const before = greatest;
        const outcome = await client.ask(member, 'next', 'next', {}, 3_000);
        if (outcome.kind !== 'answered' || outcome.response === undefined) return false;
        const found = outcome.response as number;
        if (found <= before) run.wentBack.push(`${found} after ${before}`);
        greatest = Math.max(greatest, found);
        run.count++;
        return true;
      };
      const end = context.simulation.now + RUN_MS * 1_000;
      await Promise.all(
        clients.map(async (client, i) => {
          const isStubborn = i < MEMBERS.length;
          for (let at = i; context.simulation.now < end;) {
            const answered = await ask(client, members[at % members.length]!);
            if (!answered && !isStubborn) at++;
            await context.simulation.sleep(20);
          }
        }),
      );
    },
  };
}

async function nextTimestamp(calls: SchedulerCalls): Promise<number | undefined> {
  try {
    const { timestamp } = await calls.tso({ header: { clusterId: CLUSTER_ID }, count: 1 });
    return timestamp && timestamp.physical * 2 ** 18 + timestamp.logical;
  } catch (error) {
    if (error instanceof Unavailable) return undefined;
    throw error;
  }
}

const code = { instance: () => ({ load: () => assert.fail('no code of a solution is loaded') }) };

test('no timestamp is below one received before its request, while schedulers crash, pause, are cut off', async () => {
  const run: Run = { count: 0, schedulers: 0, wentBack: [] };
  const seeds = Number(process.env['SEEDS'] ?? 12);
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runScenario(scenario(run), { seed, code, keepEvents: false });
    expect({ seed, failure, wentBack: run.wentBack }).toEqual({ seed, failure: undefined, wentBack: [] });
  }
  expect(run.count).toBeGreaterThan(seeds * 300);
  expect(run.schedulers).toBeGreaterThan(seeds);
});

/** The store of a member, as `AssembledStore` creates it. */
function createStore(basics: StoreConfig, environment: StoreEnvironment): Store {
  const config = { ...basics, ...groupConfig() };
  const { policies } = new Optimizations({ load: requireModule }, config);
  return new Store(config, { ...environment, policies });
}
