/**
 * Goal: no option of a grade is lost between the command line of `class` and its jobs. Method: take each row of the
 * table through these steps, and compare the plans. `regrade.acceptance.test.ts` does so for the stored results.
 */
import { Command } from 'commander';

import { addGradeOptions } from '#cli/options';
import { EDITION } from '#grader/catalogue/course';
import { type GradeOptions, differentOptions, gradeOptionWords } from '#grader/run/plan/grade-options';
import { type Selection, select } from '#grader/run/plan/plan';
import { SAMPLE_OPTIONS } from '#teach/class/testing/sample-options';

import { classOptions } from './class-options';
import type { JobSettings } from './job';
import { selectTests } from './select-tests';

const lab1 = (options: GradeOptions): Selection => select({ ...options, parts: ['lab1'] }, EDITION);
const planOf = ({ assumed, tests }: Selection): object => [
  assumed,
  tests.map((plan) => ({ ...plan, test: plan.test.id })),
];

describe.each(SAMPLE_OPTIONS)('%s', (_, options) => {
  test('the command line reads its words as the same value', () => {
    const command = addGradeOptions(new Command()).parse(gradeOptionWords(options), { from: 'user' });
    expect(command.opts()).toEqual(options);
  });

  test('changes the plan of a job in the same way as that of a grade', () => {
    const job = JSON.parse(JSON.stringify({ options: classOptions(lab1(options)) })) as JobSettings;
    expect(planOf(selectTests(job, {}))).toEqual(planOf(lab1(options)));
    expect(planOf(selectTests(job, {}))).not.toEqual(planOf(lab1({})));
  });
});

test('class.json has the released form of the options', () => {
  expect(JSON.stringify(classOptions(lab1({})))).toBe('{"parts":["lab1"],"assumed":[],"seeds":null,"seedBase":1}');
  expect(classOptions(lab1({ assume: 'lab4a,lab4b', test: ['put', 'scan'], seeds: 2, seedBase: 0 }))).toEqual({
    parts: ['lab1'],
    assumed: ['lab4a', 'lab4b'],
    test: ['put', 'scan'],
    seeds: 2,
    seedBase: 0,
  });
});

test('a default, and another way to name the same parts, are no other options', () => {
  const options = lab1({ seedBase: 1, assume: 'lab4c,lab4a,lab4b' }).options;
  expect(differentOptions(options, lab1({ assume: 'lab4' }).options)).toEqual([]);
});
