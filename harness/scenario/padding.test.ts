import { type ShrinkOptions, shrink } from '#harness/shrinking/shrink';
import { violation } from '#harness/verdict/verdict';

import { PADDING, PADDING_MAX, above, among, hasLargest, padding } from './padding';
import { runScenario } from './run-scenario';
import type { Scenario } from './scenario';
import { changedSettings, drawSettings } from './settings';

const code = { instance: () => ({ load: () => undefined as never }) };

const amounts = (seeds: number, firstSeed: number, count = seeds) =>
  Array.from({ length: count }, (_, i) =>
    Number(drawSettings({ id: 'padded', settings: [PADDING], seeds }, firstSeed + i)['padding'] ?? 0),
  );

test('every grade has the largest amount, and only small amounts in its other seeds', () => {
  for (const seeds of [2, 3, 4, 5, 12, 80])
    for (const firstSeed of [0, 1, 2, 3, 4, 5, 6, 500_000]) {
      const drawn = amounts(seeds, firstSeed);
      expect(Math.max(...drawn)).toBe(PADDING_MAX);
      const others = drawn.filter((amount) => amount > 0 && amount < PADDING_MAX);
      expect(Math.max(0, ...others)).toBeLessThan(256);
      expect(others.length).toBeLessThanOrEqual(seeds % 3 === 0 ? 1 : 2);
    }
});

test('the default seeds begin without padding, and have the largest amount once', () => {
  for (const seeds of [2, 3, 4, 5, 12, 80]) {
    const drawn = amounts(seeds, 1);
    expect([drawn[0], drawn.filter((amount) => amount === PADDING_MAX).length]).toEqual([0, 1]);
  }
});

test('with three seeds, the other settings are also tried without padding', () => {
  expect(amounts(3, 1)).toEqual([0, 0, PADDING_MAX]);
});

test('amounts of each number of digits are about equally likely', () => {
  const drawn = amounts(3, 1, 6_000).filter((amount) => amount > 0 && amount < PADDING_MAX);
  for (const digits of [1, 2, 3])
    expect(drawn.filter((amount) => String(amount).length === digits).length).toBeGreaterThan(130);
});

test('a test exceeds a real size, up to the limit of all tests', () => {
  expect([1, 64, 10_000, 1e6].map(above)).toEqual([2, 71, 11_000, PADDING_MAX]);
});

test.each([
  ['before', '123456abc'],
  ['behind', 'abc123456'],
  ['between', 'a123b456c'],
  ['around', '1a23b4c56'],
] as const)('padding %s the items keeps the order of both lists', (place, expected) => {
  expect(among('abc'.split(''), '123456'.split(''), place).join('')).toBe(expected);
});

/** Its first case fails with more than `limit` other keys. The second has another bug of the same property. */
const failsAbove = (limit: number): Scenario => ({
  id: 'fails above a limit',
  faults: [],
  settings: [PADDING],
  async run(context) {
    await context.part(() => {
      if (padding(context, 'other keys') > limit) throw violation('never both', 'too many');
    });
    await context.part(() => {
      if (padding(context, 'other locks') > 3) throw violation('never both', 'another mistake');
    });
  },
});

async function shrunkOf(scenario: Scenario, { maxEvents = 25_000, variation }: Partial<ShrinkOptions> = {}) {
  const run = await runScenario(scenario, { seed: 3, code, keepEvents: false, variation });
  return shrink({ scenario, code, run, maxEvents, variation });
}

test.each([16, 255, 5_000, 16_384])('shrinking finds that %d keys pass, and one more fails', async (limit) => {
  const { threshold, variation } = await shrunkOf(failsAbove(limit));
  const expected = { name: 'other keys', passesWith: limit, failsWith: limit + 1 };
  expect([threshold, variation.sizes]).toEqual([expected, { 'other keys': limit + 1 }]);
  const replayed = await shrunkOf(failsAbove(limit), { maxEvents: 0, variation });
  expect(replayed.threshold).toEqual(expected);
});

test('if the budget ends early, the threshold has two sizes that were really tried', async () => {
  const { threshold } = await shrunkOf(failsAbove(5_000), { maxEvents: 2_100 });
  expect(threshold).toEqual({ name: 'other keys', passesWith: 4_096, failsWith: 8_192 });
});

test('a failure that needs little or no padding has no threshold', async () => {
  const [little, none] = [await shrunkOf(failsAbove(1)), await shrunkOf(failsAbove(-1))];
  const [shown] = changedSettings(failsAbove(1), little.variation.settings, little.variation.sizes);
  expect([little.threshold, shown]).toMatchObject([undefined, { name: 'padding', value: 2 }]);
  expect([none.threshold, none.variation.settings]).toEqual([undefined, {}]);
});

test('there is no threshold if a smaller run fails in another way, and both need an earlier part', async () => {
  const scenario: Scenario = {
    ...failsAbove(0),
    async run(context) {
      let isPrepared = false;
      await context.part(() => void (isPrepared = true));
      await context.part(() => {
        const isLarge = padding(context, 'other keys') > 100;
        if (isPrepared) throw violation(isLarge ? 'never both' : 'log', 'wrong');
      });
    },
  };
  expect((await shrunkOf(scenario)).threshold).toBeUndefined();
});

test('settings that do not matter are reset, even if the sizes have used up the budget', async () => {
  const other = { name: 'other', meaning: 'It changes nothing.', default: false, values: [true] };
  const { variation } = await shrunkOf({ ...failsAbove(5_000), settings: [PADDING, other] }, { maxEvents: 2_100 });
  expect(variation.settings).toEqual({ padding: PADDING_MAX });
});

test('large inputs that do not matter are removed, even if the search for a threshold uses up the budget', async () => {
  const scenario: Scenario = {
    ...failsAbove(0),
    run(context) {
      const [keys] = ['other keys', 'other locks', 'other versions'].map((name) => padding(context, name));
      return keys! > 5_000 ? Promise.reject(violation('never both', 'too many')) : Promise.resolve();
    },
  };
  const { variation } = await shrunkOf(scenario, { maxEvents: 2_300 });
  expect(variation.sizes).toEqual({ 'other keys': 16_384, 'other locks': 1, 'other versions': 1 });
});

test('a case that runs only with the largest padding still fails after its sizes are shrunk', async () => {
  const scenario: Scenario = {
    ...failsAbove(0),
    async run(context) {
      if (hasLargest(context, PADDING)) await failsAbove(20).run(context);
    },
  };
  const { run, threshold } = await shrunkOf(scenario);
  expect([run.failure?.message, threshold?.failsWith]).toEqual(['too many', 21]);
});

test('no candidate has a large input if the failure needs only a few items of one kind', async () => {
  const largest: number[] = [];
  const scenario: Scenario = {
    ...failsAbove(0),
    run(context) {
      const sizes = ['other locks', 'other keys', 'other versions'].map((name) => padding(context, name));
      largest.push(Math.max(...sizes));
      return sizes[1]! > 20 ? Promise.reject(violation('never both', 'too many')) : Promise.resolve();
    },
  };
  const { threshold } = await shrunkOf(scenario);
  expect([threshold?.failsWith, Math.max(...largest.slice(1))]).toEqual([21, 64]);
});

test('a run that the end of the budget has stopped does not count as one that passes', async () => {
  const scenario: Scenario = {
    ...failsAbove(0),
    async run(context) {
      const keys = padding(context, 'other keys');
      for (let i = 0; i < keys; i++) await context.simulation.sleep(0);
      if (keys > 1_500) throw violation('never both', 'too many');
    },
  };
  const { threshold } = await shrunkOf(scenario, { maxEvents: 3_500 });
  expect(threshold).toEqual({ name: 'other keys', passesWith: 1_024, failsWith: PADDING_MAX });
});
