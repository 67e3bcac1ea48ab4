import { shrink } from '#harness/shrinking/shrink';
import { violation } from '#harness/verdict/verdict';

import { runScenario } from './run-scenario';
import type { Scenario } from './scenario';
import { type Setting, changedSettings, drawSettings } from './settings';

const TIMEOUT: Setting<number> = {
  name: 'timeout',
  meaning: 'The `wait` in ticks. More.',
  default: 10,
  values: [5, 20],
};
const LIMIT: Setting<number> = { name: 'limit', meaning: '', default: 64, values: [1, 2] };

const code = { instance: () => ({ load: () => undefined as never }) };

const failsWithShortTimeout: Scenario = {
  id: 'fails with a short timeout',
  faults: [],
  settings: [TIMEOUT, LIMIT],
  async run(context) {
    if (context.setting(TIMEOUT) < 10) throw violation('liveness', `limit ${context.setting(LIMIT)}`);
  },
};

const drawn = (seeds: number[]) => seeds.map((seed) => drawSettings(failsWithShortTimeout, seed));
const failingSeed = [2, 3].find((seed) => drawSettings(failsWithShortTimeout, seed)['timeout'] === 5)!;

test('every third seed has the defaults, and the two seeds after it have both values of a setting', () => {
  for (let seed = 1; seed < 100; seed += 3) {
    const [first, ...others] = drawn([seed, seed + 1, seed + 2]);
    expect([first, new Set(others.map(({ timeout }) => timeout))]).toEqual([{}, new Set([5, 20])]);
  }
});

test('two settings meet in all combinations', () => {
  const all = drawn(Array.from({ length: 30 }, (_, seed) => seed)).map(({ timeout, limit }) => `${timeout} ${limit}`);
  expect(new Set(all)).toEqual(new Set(['undefined undefined', '5 1', '5 2', '20 1', '20 2']));
});

test('a run has the defaults if its scenario does not list the setting, or its variation names none', async () => {
  const options = { seed: failingSeed, code, keepEvents: false };
  const runs = [
    await runScenario(failsWithShortTimeout, options),
    await runScenario({ ...failsWithShortTimeout, settings: [LIMIT] }, options),
    await runScenario(failsWithShortTimeout, { ...options, variation: { settings: {} } }),
  ];
  expect(runs.map(({ failure }) => failure?.property)).toEqual(['liveness', undefined, undefined]);
});

test('shrinking resets the setting of an earlier part, and keeps the part that fails', async () => {
  const scenario: Scenario = {
    ...failsWithShortTimeout,
    async run(context) {
      await context.part(() => void context.setting(TIMEOUT));
      await context.part(() => {
        if (context.setting(LIMIT) !== LIMIT.default) throw violation('liveness', 'the second part');
      });
    },
  };
  const run = await runScenario(scenario, { seed: 2, code, keepEvents: false });
  const { variation } = await shrink({ scenario, code, run, maxEvents: 10_000 });
  expect([variation.part, Object.keys(variation.settings!)]).toEqual([2, ['limit']]);
});

test('shrinking keeps only the settings that the failure needs', async () => {
  const run = await runScenario(failsWithShortTimeout, { seed: failingSeed, code, keepEvents: false });
  const { variation } = await shrink({ scenario: failsWithShortTimeout, code, run, maxEvents: 10_000 });
  expect(Object.keys(run.settings)).toEqual(['timeout', 'limit']);
  expect(changedSettings(failsWithShortTimeout, variation.settings)).toEqual([
    { name: 'timeout', meaning: 'the wait in ticks', value: 5, default: 10 },
  ]);
});
