import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { workloadsOf } from '#grader/catalogue/suites';
import { anchorOfName } from '#grader/next/slug';
import { PROJECT_ROOT } from '#grader/root';
import type { FigureValues } from '#harness/scenario/run-scenario';

import { findAdvice } from './advice';
import { figureName } from './units';

const WORKLOADS = EDITION.parts.flatMap((part) => workloadsOf(part, EDITION));
const SCAN = WORKLOADS.find(({ test }) => test.id === 'lab1/costs/short-scan')!;

function reads(little: number, much: number): FigureValues {
  return { [figureName('records read', 'little')]: little, [figureName('records read', 'much')]: much };
}

test.each([
  ['a few records more than the reference', reads(5, 5), reads(1, 1)],
  ['twice the records of the reference', reads(200, 200), reads(100, 100)],
  ['a growth that the reference has, too', reads(6, 400), reads(3, 200)],
])('%s deserve no advice', (_, figures, reference) => {
  expect(findAdvice(SCAN, figures, reference)).toBeUndefined();
});

test('a constant cost that is many times too high is not said to grow', () => {
  const advice = findAdvice(SCAN, reads(50, 50), reads(1, 1));
  expect([advice?.value, advice?.reference, advice?.growth]).toEqual([50, 1, undefined]);
});

test('a cost that grows gets advice before it is three times too high', () => {
  const advice = findAdvice(SCAN, reads(40, 80), reads(40, 40));
  expect(advice).toMatchObject({ value: 80, reference: 40, growth: { unrelated: 'other keys', from: 40 } });
});

test.each([0, 1])('a cost with an infinite factor gets no advice if that of the reference is %d', (cost) => {
  const unlimited = { ...SCAN, factors: { 'records read': Infinity } };
  expect(findAdvice(unlimited, reads(50, 5_000), reads(cost, cost))).toBeUndefined();
});

test('each part of labs 1 to 6 has workloads, and no other part', () => {
  const parts = EDITION.parts.filter(({ lab }) => /^lab[1-6]$/.test(lab));
  expect([...new Set(WORKLOADS.map(({ test }) => test.part))]).toEqual(parts.map(({ name }) => name));
});

test('each workload links to a heading of a lesson', () => {
  const broken = WORKLOADS.map(({ docs }) => docs).filter((docs) => {
    const [page, anchor] = docs.split('#');
    const headings = readFileSync(join(PROJECT_ROOT, page!), 'utf8').match(/(?<=^#+ ).*/gm)!;
    return !headings.some((heading) => anchorOfName(heading) === anchor);
  });
  expect(broken).toEqual([]);
});
