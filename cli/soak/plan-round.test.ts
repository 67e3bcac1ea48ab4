import { EDITION } from '#grader/catalogue/course';
import { type PlannedTest, isSeedless, select } from '#grader/run/plan/plan';

import { planRound } from './plan-round';

const { tests } = select({ parts: [] }, EDITION);
const seeded = tests.filter(({ test }) => !isSeedless(test));

const seedsOf = ({ firstSeed, seeds }: PlannedTest): number[] => Array.from({ length: seeds }, (_, i) => firstSeed + i);

test('a full round of a soak has ten times the seeds of a grade, and at least 100 per test', () => {
  const full = planRound(tests, 1_000, 3, EDITION);
  expect(full.map(({ test, seeds }) => [test.id, seeds])).toEqual(
    seeded.map(({ test, seeds }) => [test.id, Math.max(100, 10 * seeds)]),
  );
});

test('the rounds of a soak run consecutive seeds, each seed once', () => {
  const rounds = [0, 1, 2, 3, 4].map((round) => planRound(seeded, 1_000, round, EDITION));
  for (const [i, { test }] of seeded.entries()) {
    const seeds = rounds.flatMap((plans) => seedsOf(plans[i]!));
    expect([test.id, seeds]).toEqual([test.id, seeds.map((_, at) => 1_000 + at)]);
  }
});

test('a test that does not depend on the seed runs only in the first round of a soak', () => {
  const [first, second] = [0, 1].map((round) =>
    planRound(tests, 1_000, round, EDITION).filter(({ test }) => isSeedless(test)),
  );
  expect(first!.length).toBeGreaterThan(0);
  expect(second).toEqual([]);
});
