/**
 * Goal: the store sorts the keys of any two values as SQL sorts the values. Method: for each type, take distinct values
 * in SQL order. Each key must be less than the next, even if the greatest bytes follow the first key and the smallest
 * follow the second.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';

import { KeyChecks } from './key-checks';
import {
  DATES,
  NUMBERS,
  OTHER_DATES,
  OTHER_NUMBERS,
  OTHER_TEXTS,
  RARE_NUMBERS,
  RARE_TEXTS,
  type SampleType,
  TEXTS,
  drawAscending,
} from './sample-values';
import { INDEX_BYTES_MAX } from './several-tables';

const VALUES = purpose('sql: values in keys');
const VALUES_PER_TYPE = 20;
const VALUES_PER_OTHER_TYPE = 4;

interface Types {
  /** The types that every run tests with many values. */
  readonly main: readonly SampleType[];
  /**
   * Types that differ from a main type only in name or size. Each is tested in a quarter of the runs, with few values.
   */
  readonly others: readonly SampleType[];
}

function keyTest(
  name: string,
  title: string,
  points: number,
  { main, others }: Types,
  special?: (keys: KeyChecks) => void,
): SimulatedTest {
  return gradedTest('lab6a', name, {
    title,
    points,
    seeds: 20,
    recordsName: true,
    references: 'Shute et al., F1: A Distributed SQL Database That Scales (2013), section 3.3',
    docsAnchor: 'order-of-keys',
    async run(context) {
      const draws = new Draws(context, VALUES);
      for (const sample of main) {
        const values = drawAscending(sample, draws, VALUES_PER_TYPE);
        await context.part(async (part: ScenarioContext) =>
          (await KeyChecks.start(part)).expectAscending(sample.type, values),
        );
      }
      const some = others.filter(() => draws.oneIn(4));
      const drawn = some.map((sample) => [sample.type, drawAscending(sample, draws, VALUES_PER_OTHER_TYPE)] as const);
      await context.part(async (part) => {
        const keys = await KeyChecks.start(part);
        for (const [type, values] of drawn) keys.expectAscending(type, values);
      });
      if (special !== undefined) await context.part(async (part) => special(await KeyChecks.start(part)));
    },
  });
}

export const numbersInKeys = keyTest(
  'numbers-in-keys',
  'The keys of integers, decimals and doubles sort as the numbers do, after NULL, and give the numbers back',
  8,
  { main: NUMBERS, others: OTHER_NUMBERS },
  (keys) => {
    keys.expectEqual({ name: 'double' }, 0, -0);
    for (const [type, values] of RARE_NUMBERS) keys.expectAscending(type, [null, ...values]);
  },
);

export const textsInKeys = keyTest(
  'texts-in-keys',
  'The keys of texts sort by code points, those of binary values by bytes, whatever follows them in the key',
  8,
  { main: TEXTS, others: OTHER_TEXTS },
  (keys) => {
    // The longest texts that an index can have. A character has up to four bytes.
    const length = INDEX_BYTES_MAX / 4;
    const start = '😀'.repeat(length - 1);
    keys.expectAscending({ name: 'varchar', length }, [`${start}😀`, `${start}😁`]);
    for (const [type, values] of RARE_TEXTS) keys.expectAscending(type, [null, ...values]);
  },
);

export const datesInKeys = keyTest(
  'dates-in-keys',
  'The keys of dates and times sort as the dates and times do, also for negative and very long times',
  6,
  { main: DATES, others: OTHER_DATES },
);
