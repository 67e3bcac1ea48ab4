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
import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { requireModule } from '#harness/testing/require-module';
import { SimulatedTransport } from '#harness/scenario/store/simulated-transport';
import { Unavailable } from '#kit/unavailable';

const CLUSTER_ID = 1;
const MEMBERS = [1, 2, 3];
/** The lease is longer than usual, so that leases would often overlap if a new scheduler did not wait. */
const LEASE_MS = 3_000;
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

/** @param usesLease is asked whenever a member is elected */
function addMembers(
  context: ScenarioContext,
  run: Run,
  usesLease: (storeId: number) => boolean,
): SimulatedNode<Timestamps>[] {
  let incarnations = 0;
  return MEMBERS.map((storeId) =>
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
          get usesLease() {
            return usesLease(storeId);
          },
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
}

function scenario(run: Run, usesLease: (storeId: number) => boolean): Scenario {
  return {
    id: 'timestamps of a replicated scheduler',
    faults: ['crash', 'pause', 'clock', 'loss', 'delay', 'clog', 'cut', 'partition', 'slow store'],
    maxEvents: 3_000_000,
    maxMilliseconds: 100_000,
    async run(context) {
      const members = addMembers(context, run, usesLease);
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

test.each([
  ['no member', [] as number[]],
  ['one member', [1]],
  ['each member', MEMBERS],
])('no timestamp goes back while schedulers crash, pause and are cut off, if %s has a lease', async (_, withLease) => {
  const run: Run = { count: 0, schedulers: 0, wentBack: [] };
  const seeds = Number(process.env['SEEDS'] ?? 12);
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runScenario(
      scenario(run, (id) => withLease.includes(id)),
      { seed, code, keepEvents: false },
    );
    expect({ seed, failure, wentBack: run.wentBack }).toEqual({ seed, failure: undefined, wentBack: [] });
  }
  expect(run.count).toBeGreaterThan(seeds * 300);
  expect(run.schedulers).toBeGreaterThan(seeds);
});

test('a scheduler without a lease waits for the lease of its predecessor, which is cut off', async () => {
  const run: Run = { count: 0, schedulers: 0, wentBack: [] };
  /** Who has answered, in the order of the answers, without repetitions. */
  const answered: string[] = [];
  const script = async (context: ScenarioContext): Promise<void> => {
    const members = addMembers(context, run, () => run.schedulers === 0);
    const client = context.client();
    const answers = async (member: SimulatedNode<Timestamps>): Promise<boolean> => {
      const outcome = await client.ask(member, 'next', 'next', {}, 100);
      return outcome.kind === 'answered' && outcome.response !== undefined;
    };
    await Promise.all(members.map((member) => member.start()));
    let at = 0;
    while (!(await answers(members[at % members.length]!))) at++;
    const old = members[at % members.length]!;
    const others = members.filter((member) => member !== old);
    context.startFault({ kind: 'partition', side: [old.id], from: others.map(({ id }) => id) });
    for (const end = context.simulation.now + 4 * LEASE_MS * 1_000; context.simulation.now < end;) {
      for (const member of members) {
        const name = member === old ? 'predecessor' : 'successor';
        if ((await answers(member)) && answered.at(-1) !== name) answered.push(name);
      }
    }
  };
  const { failure } = await runScenario(
    { id: 'mixed schedulers', faults: [], maxMilliseconds: 100_000, run: script },
    { seed: 1, code, keepEvents: false },
  );
  expect({ failure, answered }).toEqual({ failure: undefined, answered: ['predecessor', 'successor'] });
});

/** The store of a member, as `AssembledStore` creates it. */
function createStore(basics: StoreConfig, environment: StoreEnvironment): Store {
  const config = { ...basics, ...groupConfig() };
  const { policies } = new Optimizations({ load: requireModule }, config);
  return new Store(config, { ...environment, policies });
}
