import { check } from '#harness/scenario/check';
import { runScenario } from '#harness/scenario/run-scenario';
import { BESIDE_OPERATIONS } from '#harness/scenario/context';
import type { Scenario } from '#harness/scenario/scenario';
import { violation } from '#harness/verdict/verdict';

import { type Shrunk, shrink } from './shrink';

/** A scenario that violates its property at the first client operation. */
const failsAtOnce: Scenario = {
  id: 'fails at once',
  faults: [],
  async run(context) {
    for (let i = 1; i <= 10; i++)
      if (context.shouldRun(1, i)) throw violation('nothing happens', `operation ${i} was made`);
  },
};

const code = { instance: () => ({ load: () => undefined as never }) };

test('a shrunk run does not execute operations that the failing run did not reach', async () => {
  const run = await runScenario(failsAtOnce, { seed: 1, code, keepEvents: false });
  const shrunk = await shrink({ scenario: failsAtOnce, code, run, maxEvents: 10_000 });
  expect(shrunk.run.operations).toEqual({ '1.1': 0 });
});

/** A scenario with three clients and many slow operations. It fails if both the operations `first` and `second` run. */
function failsIfBoth(first: string, second: string, atMs: number): Scenario {
  return {
    id: 'fails if both operations run',
    faults: [],
    async run(context) {
      const ran = new Set<string>();
      const client = async (id: number): Promise<void> => {
        for (let i = 1; i <= 30; i++) {
          if (!context.shouldRun(id, i)) continue;
          await context.untilDue(id, i);
          ran.add(`${id}.${i}`);
          await context.simulation.sleep(10);
          const isLate = context.simulation.now >= atMs * 1000;
          if (isLate && ran.has(first) && ran.has(second)) throw violation('never both', 'both ran');
        }
      };
      await Promise.all([1, 2, 3].map(client));
    },
  };
}

async function shrunkOf(scenario: Scenario, maxEvents: number): Promise<Shrunk> {
  const run = await runScenario(scenario, { seed: 1, code, keepEvents: false });
  return shrink({ scenario, code, run, maxEvents });
}

test('only the operations that the failure needs are left, at the time at which they began', async () => {
  const { run } = await shrunkOf(failsIfBoth('1.20', '3.22', 200), 100_000);
  expect(run.failure?.property).toBe('never both');
  expect(run.operations).toEqual({ '1.20': 190_000, '3.22': 210_000 });
});

test('shrinking stays within its budget of events, and its result violates the same property', async () => {
  for (const maxEvents of [0, 1_000, 5_000]) {
    const { run, eventsTried } = await shrunkOf(failsIfBoth('1.20', '3.22', 200), maxEvents);
    expect(eventsTried).toBeLessThanOrEqual(maxEvents);
    expect(run.failure?.property).toBe('never both');
  }
});

test('the checks of a run without events count towards the budget', async () => {
  const runsWith = async (checks: number): Promise<number> => {
    const scenario: Scenario = {
      id: 'many checks',
      faults: [],
      async run(context) {
        for (let i = 0; i < checks; i++) check(true, 'nothing happens', () => '');
        const ran = Array.from({ length: 30 }, (_, i) => context.shouldRun(1, i + 1));
        if (ran.every(Boolean)) throw violation('nothing happens', 'all ran');
      },
    };
    return (await shrunkOf(scenario, 10_000)).runsTried;
  };
  expect(await runsWith(0)).toBeGreaterThan(30);
  expect(await runsWith(20_000)).toBeLessThan(5);
});

test('the same failure is shrunk to the same run again', async () => {
  const [first, second] = [
    await shrunkOf(failsIfBoth('2.3', '2.9', 0), 5_000),
    await shrunkOf(failsIfBoth('2.3', '2.9', 0), 5_000),
  ];
  expect([second.seed, second.variation, second.run.traceHash]).toEqual([
    first.seed,
    first.variation,
    first.run.traceHash,
  ]);
});

/** A scenario with four parts, of which the third fails. Each part has one operation and one nested part. */
function failsInPart(begun: number[]): Scenario {
  return {
    id: 'fails in its third part',
    faults: [],
    async run(context) {
      for (let part = 1; part <= 4; part++) {
        await context.part(async () => {
          begun.push(part);
          await context.part(() => void context.shouldRun(part, 1));
          if (part === 3) throw violation('nothing happens', 'part 3 failed');
        });
      }
    },
  };
}

test('of a scenario with parts, only the part that failed is left', async () => {
  const begun: number[] = [];
  const { variation, run } = await shrunkOf(failsInPart(begun), 100_000);
  expect(begun.slice(0, 4)).toEqual([1, 2, 3, 3]);
  expect(new Set(begun.slice(3))).toEqual(new Set([3]));
  expect([variation.part, run.part]).toEqual([3, 3]);
});

/** A scenario with one client and 50 operations. It fails if the client crashes in operation 40. */
const failsInCrash: Scenario = {
  id: 'fails in a crash',
  faults: [],
  async run(context) {
    for (let i = 1; i <= 50 && context.mayRun(1, i, BESIDE_OPERATIONS); i++) {
      await context.simulation.sleep(1);
      if (context.shouldRun(1, i) && i % 8 === 0 && context.shouldRun(1, BESIDE_OPERATIONS + i) && i === 40)
        throw violation('nothing happens', 'crashed');
    }
  },
};

test('what happens beside the operations is left out, too, unless the failure needs it', async () => {
  const { run } = await shrunkOf(failsInCrash, 100_000);
  expect(Object.keys(run.operations)).toEqual(['1.40', `1.${BESIDE_OPERATIONS + 40}`]);
});

test('a client of a shrunk run knows that no operation follows', async () => {
  const answers: boolean[][] = [];
  const asks: Scenario = {
    id: 'asks for operations',
    faults: [],
    run: async (context) =>
      void answers.push(
        [1, 3, 4].map((from) => context.mayRun(1, from)),
        [context.leavesOut(1, 2), context.leavesOut(1, 3)],
      ),
  };
  await runScenario(asks, { seed: 1, code, keepEvents: false });
  await runScenario(asks, { seed: 1, code, keepEvents: false, variation: { operations: { '1.3': 0, '2.9': 0 } } });
  expect(answers).toEqual([
    [true, true, true],
    [false, false],
    [true, true, false],
    [true, false],
  ]);
});

test('a run without end is shrunk only if the budget suffices for several such runs', async () => {
  let runs = 0;
  const endless: Scenario = {
    id: 'does not end',
    faults: [],
    maxEvents: 1_000,
    async run({ simulation }) {
      for (runs++; ;) await simulation.sleep(0);
    },
  };
  const { run } = await shrunkOf(endless, 3_000);
  expect([runs, run.failure?.verdict, run.events]).toEqual([1, 'stuck', 1_001]);
  await shrunkOf(endless, 10_000);
  expect(runs).toBeGreaterThan(3);
});

test('a size becomes small, but not so small that the failure moves to a later large input', async () => {
  const scenario: Scenario = {
    id: 'fails with three keys or three values',
    faults: [],
    async run({ inputs }) {
      inputs.size('passes', 1_000);
      for (const name of ['keys', 'values']) if (inputs.size(name, 1_000) >= 3) throw violation('never both', name);
    },
  };
  const { run, variation } = await shrunkOf(scenario, 100_000);
  expect([run.failure?.message, variation.sizes]).toEqual(['keys', { passes: 1, keys: 3 }]);
});

test('only the steps that the failure needs are left, and they draw the same choices as before', async () => {
  const scenario: Scenario = {
    id: 'fails after two choices',
    faults: [],
    async run({ inputs }) {
      const stream = { position: 0 };
      const drawn: number[] = [];
      for (const _ of inputs.steps('calls', 200, stream)) {
        drawn.push(stream.position);
        stream.position += 3;
        if (drawn.includes(30) && drawn.includes(150)) throw violation('never both', drawn.join());
      }
    },
  };
  const { run, variation } = await shrunkOf(scenario, 100_000);
  expect([run.failure?.message, variation.steps]).toEqual(['30,150', { calls: { 10: 30, 50: 150 } }]);
});

test('the removal of steps does not move a failure from the first part to a later one', async () => {
  const scenario: Scenario = {
    id: 'fails in each part',
    faults: [],
    async run(context) {
      for (let part = 1; part <= 9; part++) {
        await context.part(({ inputs }) => {
          for (const step of inputs.steps(`part ${part}`, 20)) check(step !== 12, 'nothing happens', () => 'step 12');
        });
      }
    },
  };
  expect((await shrunkOf(scenario, 100_000)).run.inputs.steps).toEqual({ 'part 1': { 12: 0 } });
});

test('a request is removed even if the failure is then noticed after more events', async () => {
  const scenario: Scenario = {
    id: 'fails in its last request, or in the end',
    faults: [],
    async run(context) {
      const ran = [1, 2, 3, 4, 5, 6].filter((i) => context.shouldRun(1, i));
      if (ran.length < 6) for (let i = 0; i < 50; i++) await context.simulation.sleep(1);
      if (ran.includes(5)) throw violation('nothing happens', 'operation 5 was made');
    },
  };
  expect(Object.keys((await shrunkOf(scenario, 100_000)).run.operations)).toEqual(['1.5']);
});

test('a test that only calls functions is not repeated for each store that it creates', async () => {
  let runs = 0;
  const scenario: Scenario = {
    id: 'creates many stores',
    faults: [],
    async run(context) {
      runs++;
      for (let i = 0; i < 100; i++) context.store(async () => ({}));
      throw violation('nothing happens', 'it fails at once');
    },
  };
  await shrunkOf(scenario, 100_000);
  expect(runs).toBeLessThan(10);
});
