/**
 * Goal: the best commit never gives a lower total than `commit: last`, which was the default up to version 0.11.0.
 * Method: random classes are graded by both rules. Their repositories are lists, because git would take minutes.
 */
import * as fc from 'fast-check';
import { stringify } from 'yaml';

import type { HandIn } from '#teach/hand-in/hand-in';
import { readHandIn } from '#teach/hand-in/read-hand-in';

import { SampleTerm } from './testing/sample-term';

jest.mock('#teach/hand-in/read-hand-in');

/** The hours since the first deadline, and the beginning of the ids of the tests that fail. */
type Commit = readonly [hours: number, fails: string];

const STUDENTS = 20;
const ASSIGNMENTS = ['a', 'b', 'c'];
/** The assignments are three days apart, so late work on one is punctual work on the next. */
const deadlineOf = (i: number): string => `2026-03-${10 + 3 * i} 23:59`;
const timeOf = ([hours]: Commit): Date => new Date(Date.UTC(2026, 2, 11, hours, 30));

const fails = fc.constantFrom('nothing', 'lab1/put-then-get', 'lab1/s', 'lab1', 'lab1');
const later = fc.tuple(fc.integer({ min: 0, max: 168 }), fails);
const history = fc
  .tuple(fails, fc.uniqueArray(later, { selector: ([hours]) => hours, minLength: 4, maxLength: 8 }))
  .map(([first, rest]): Commit[] => [[-24, first], ...rest.toSorted(([one], [other]) => one - other)]);
const terms = fc.record({
  late: fc.record({
    penalty: fc.constantFrom('10%', '30%', '50%'),
    'free-days': fc.constantFrom(0, 0, 1),
    'last-day': fc.integer({ min: 2, max: 4 }),
  }),
  // A wrong choice shows if it spends late days on a small assignment before a large one.
  weights: fc.constantFrom([1, 100, 20], [1, 10, 100]),
  histories: fc.array(history, { minLength: STUDENTS, maxLength: STUDENTS }),
});

function handInUntil(commits: readonly Commit[], limit: Date): HandIn {
  const index = commits.findLastIndex((commit) => timeOf(commit) <= limit);
  const change = { commit: `commit-${index}`, time: timeOf(commits[index]!).toISOString() };
  const lastChanges = { lab1: { ...change, hasEarlierWork: index > 0 } };
  const files = new Map([['lab1/raw-api.ts', Buffer.from(`fails ${commits[index]![1]}`)]]);
  return { files, notes: [], account: [], repository: { address: 'kv', ...change, lastChanges } };
}

/** The total of each student after the doubtful scores are confirmed; `NaN` if it has a gap. */
async function totals(sample: SampleTerm, course: object): Promise<number[]> {
  sample.write({ 'course.yml': stringify(course) });
  for (const name of ASSIGNMENTS) await sample.grade(name, 'class');
  let run = sample.term();
  // A score that depends on the late budget is listed only when the earlier assignment is confirmed.
  for (let i = 0; i < ASSIGNMENTS.length && run.output.includes('confirm: {'); i++) {
    sample.confirm(run.output);
    run = sample.term();
  }
  return run.cells('total').map((row) => Number.parseFloat(row.split(',')[1]!));
}

test.each([undefined, '2 days', '4 days', '40 hours'])(
  'with the late budget %s, the default never gives a lower total than the last commits',
  async (budget) => {
    let gains = 0;
    const property = fc.property(terms, async ({ late, weights, histories }) => {
      const courseWith = (commit?: string): object => {
        const assignments = ASSIGNMENTS.map((name, i) => [
          name,
          { parts: { lab1: weights[i] }, deadline: deadlineOf(i), late, commit },
        ]);
        return { timezone: 'UTC', 'late-budget': budget, assignments: Object.fromEntries(assignments) as object };
      };
      jest.mocked(readHandIn).mockImplementation(async ([item], { commit }) => {
        const commits = histories[Number(/\d+$/.exec(item!.source)![0])]!;
        return handInUntil(commits, (commit as { before: Date }).before);
      });
      const sample = new SampleTerm();
      try {
        for (const i of histories.keys()) sample.write({ [`class/s${i}/labs/lab1/raw-api.ts`]: '' });
        const old = await totals(sample, courseWith('last'));
        const now = await totals(sample, courseWith());
        const known = old.flatMap((total, i) => (Number.isNaN(total) ? [] : { old: total, now: now[i]! }));
        expect(known.filter((each) => !(each.now >= each.old))).toEqual([]);
        gains += known.filter((each) => each.now > each.old).length;
      } finally {
        sample.remove();
      }
    });
    await fc.assert(property, {
      seed: 1,
      numRuns: Number(process.env['SEEDS'] ?? 2),
      endOnFailure: true,
      plugins: [fc.unbiased()],
    });
    expect(gains).toBeGreaterThan(0);
  },
);
