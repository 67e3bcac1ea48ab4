/**
 * Goal: correct solutions of different styles get three questions in every required part, and each key is true.
 * Method: prepare the exam of each solution and part, and confirm its keys. The processor time of each is printed.
 */
import { dirname, join } from 'node:path';

import type { Exam, ExamWithQuestions } from '#grader/exam/exam';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';
import { COURSE_PARTS } from '#kit/parts';

import { examOf, expectConfirmed } from './exam-checks';
import { combinations, withVariations } from './variations';

jest.setTimeout(600_000);

interface Examined {
  readonly name: string;
  readonly use: (examine: (folder: string) => Promise<void>) => Promise<void>;
}

const SECOND_SOLUTION = temporarySecondSolution();

const SOLUTIONS: readonly Examined[] = [
  { name: 'the reference', use: (examine) => examine(join(PROJECT_ROOT, 'reference')) },
  { name: 'the second solution', use: (examine) => examine(SECOND_SOLUTION) },
  ...[0, 1, 3].map((i): Examined => ({
    name: `combination ${i}`,
    use: (examine) => withVariations(combinations()[i]!, (folders) => examine(dirname(folders['lab1']!))),
  })),
];

let pool: GradePool;
beforeEach(() => void (pool = makePool(1)));
afterEach(() => pool.close());

describe.each(SOLUTIONS)('$name', (solution) => {
  test.each(COURSE_PARTS)('gets three questions about $name, and a run confirms each key', async (part) => {
    await solution.use(async (folder) => {
      const budget = new CpuBudget('grade', Infinity);
      const submit: GradePool['submit'] = (task, options) => pool.submit(task, { ...options, budget });
      const counted = Object.assign(Object.create(pool) as GradePool, { submit });
      const start = process.cpuUsage();
      const exam = await examOf(counted, folder, { parts: [part.name] }, 1 + SOLUTIONS.indexOf(solution));
      const { user, system } = process.cpuUsage(start);
      const seconds = budget.usedSeconds + (user + system) / 1e6;
      await expectConfirmed(pool, folder, exam);
      process.stdout.write(`${solution.name}, ${part.name}: ${seconds.toFixed(1)} s of processor time\n`);
    });
  });
});

test('an exam depends only on the code and the seed, and spreads its questions over the parts', async () => {
  const examWith = (seed: number): Promise<Exam> =>
    examOf(pool, join(PROJECT_ROOT, 'reference'), { parts: ['lab4'] }, seed);
  const [first, other, again] = [await examWith(1), await examWith(2), await examWith(1)] as ExamWithQuestions[];
  expect(again).toEqual(first);
  expect(other!.questions).not.toEqual(first!.questions);
  expect(first!.questions.map(({ part }) => part).sort()).toEqual(['lab4a', 'lab4b', 'lab4c']);
});
