import { check } from '#harness/scenario/check';
import type { RunVariation } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';

import { gradedTest, testCase } from './define-test';
import type { Cases } from './test-case';

const OPTION = { name: 'option', meaning: 'An option.', default: false, values: [true] };
const code = { instance: () => ({ load: () => undefined as never }) };

function run(cases: Cases, variation: RunVariation = {}) {
  const test = gradedTest('lab1', 'cases', { title: '', points: 1, references: '', docsAnchor: '', ...cases });
  return runScenario(test, { seed: 1, code, keepEvents: true, variation });
}

/** Runs the cases a, b (only with the option), c1, c2 and d, and returns those that have run. */
async function casesRun(variation: RunVariation, casesAreParts = true): Promise<string[]> {
  const ran: string[] = [];
  const cases = () => [
    testCase('a', () => ran.push('a')),
    testCase('b', () => ran.push('b'), { onlyWith: OPTION }),
    testCase('c', (_, item) => ran.push(`c${item}`), { each: [1, 2] }),
    testCase('d', () => ran.push('d'), { isPart: true }),
  ];
  await run({ cases, casesAreParts }, variation);
  return ran;
}

test('cases run in their order, once for each item, and only with their setting', async () => {
  expect(await casesRun({})).toEqual(['a', 'c1', 'c2', 'd']);
  expect(await casesRun({ settings: { option: true } })).toEqual(['a', 'b', 'c1', 'c2', 'd']);
});

test('each run of a case is a part, and a skipped case keeps its number', async () => {
  expect(await casesRun({ part: 4 })).toEqual(['c2']);
  expect(await casesRun({ part: 4, settings: { option: true } })).toEqual(['c2']);
});

test('a case that is no part has no number, and runs beside any part', async () => {
  expect(await casesRun({ part: 1 }, false)).toEqual(['a', 'c1', 'c2', 'd']);
  expect(await casesRun({ part: 2 }, false)).toEqual(['a', 'c1', 'c2']);
});

test('the first failing case ends the run', async () => {
  const later = jest.fn();
  const cases = () => [testCase('a', () => check(false, 'log', () => 'Wrong.')), testCase('b', later)];
  expect((await run({ cases })).failure?.message).toBe('Wrong.');
  expect(later).not.toHaveBeenCalled();
});

test('the origin of a failure is plain data, so that it does not keep the run in memory', async () => {
  const cases = () => [testCase('a', () => check(false, 'log', () => 'Wrong.'))];
  const { origin } = await run({ cases });
  expect(origin!.case!.title).toBe('a');
  expect(JSON.parse(JSON.stringify(origin))).toEqual(origin);
});
