/**
 * Goal: a sheet shows the faults and the inputs that its answer depends on.
 * Method: change one line of the reference, and read what the questions about that change would print.
 */
import { casesOf, passedRuns } from '#grader/exam/find-cases';
import { mutationsOf } from '#grader/exam/mutations';
import { nextStep } from '#grader/exam/next-step';
import { sourcesOf } from '#grader/exam/source';
import { tellFailure } from '#grader/exam/tell-failure';
import { Trials } from '#grader/exam/trials';
import { findTurningPoint } from '#grader/exam/turning-point';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import type { Story } from '#harness/story/story';

let pool: GradePool;
beforeAll(() => void (pool = makePool(1)));
afterAll(() => pool.close());

function textOf({ steps }: Story, lines: readonly string[]): string {
  return [...steps.map(({ say }) => say), ...lines].join('\n');
}

/** The texts of "What happens next?" and "Find the bug" for the first change of `code` that the test finds. */
async function sheetsFor(test: string, code: RegExp): Promise<{ next: string | undefined; bug: string }> {
  const selection = select({ parts: [], test });
  const part = selection.parts.find(({ name }) => test.startsWith(`${name}/`))!;
  const folders = foldersFor(findSolution('reference'), selection.parts, selection.assumed);
  const trials = new Trials(pool, folders, part);
  const runs = await passedRuns(trials, selection.tests);
  for (const mutation of sourcesOf(part, folders).flatMap(mutationsOf)) {
    const [found] = code.test(mutation.from) ? await casesOf(trials, mutation, runs) : [];
    if (found === undefined) continue;
    const point = findTurningPoint(found)!;
    const next = nextStep(point, mutation);
    const bug = tellFailure(found, point);
    return {
      next: next && textOf(next.story, next.state),
      bug: textOf(bug.story, [...bug.givens, found.failure.message]),
    };
  }
  throw new Error(`${test} finds no change of ${code}`);
}

test.each([
  ['an error that a fake throws', 'lab2b/follower-refuses', /^if .*instanceof/, /raft.propose throws a TypeKVError/],
  ['a write that fails', 'lab2b/no-needless-write', /^await engine.write/, /sync fails with .*injected/],
  ['what a fake would return', 'lab2b/overwritten-proposal', /^if .*isStale/, /raft.propose returns \d/],
  ['the peers of a region', 'lab3b/transfer-command', /^if /, /peers 71 on store 1/],
  ['the transaction of a call', 'lab4a/deletes-are-versions', /Kind.Put \|\|/, /in transaction \d/],
])('a sheet shows %s', async (_, test, code, shown) => {
  const { next, bug } = await sheetsFor(test, code);
  expect(bug).toMatch(shown);
  expect(next).toMatch(shown);
});

test('nobody is asked to predict a step that depends on the size of the group, which no sheet shows', async () => {
  expect((await sheetsFor('lab2aa/majority-of-votes', /^term !== state.term$/)).next).toBeUndefined();
});
