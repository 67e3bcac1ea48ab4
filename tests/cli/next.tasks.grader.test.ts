/**
 * Goal: a student who follows a lesson sees each of its tasks end, in order.
 * Method: begin with the reference in which all stubs of a part throw, and write the functions that each task names.
 * After each task, `next` must name a test of the next task that has tests. A scripted test runs with all its
 * seeds, because later ones add cases, and the others run with one. The last function completes the reference, which
 * other tests grade.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { FailureSearch } from '#cli/next/failure-search';
import { tasksOfCourse } from '#cli/next/tasks';
import { piecesOf } from '#cli/project/merge/pieces';
import { EDITION } from '#grader/catalogue/course';
import { readPage } from '#grader/catalogue/course-part';
import { isNamedIn } from '#grader/next/comment-hints';
import { codeIn } from '#grader/next/page-section';
import { type TaskSection, gradeCommands, taskOfTest, tasksOn } from '#grader/next/task-order';
import { PROJECT_ROOT } from '#grader/root';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { WarmPool } from '#grader/run/warm-pool';
import { folderForTest } from '#harness/testing/fixtures';
import { type Part, PARTS, pageFile } from '#kit/parts';
import { listNames } from '#server/system/list-files';

const pool = new WarmPool(1);
afterAll(() => pool.close());

interface Stub {
  readonly file: string;
  /** `rawGet`, or `StandaloneStorage.write`. */
  readonly name: string;
}

function read(...path: string[]): string {
  return readFileSync(join(PROJECT_ROOT, ...path), 'utf8');
}

function stubsOf({ folder }: Part): readonly Stub[] {
  return listNames(join(PROJECT_ROOT, 'labs', folder)).flatMap((file) =>
    [...read('labs', folder, file).matchAll(/NotImplemented\('\w+: (.*?)'/g)].map(([, name]) => ({
      file,
      name: name!,
    })),
  );
}

/** The stubs that a task names, by function or by class. It asks for a whole file if it says so, or names no stub. */
function askedFor({ opening: blocks }: TaskSection, stubs: readonly Stub[]): readonly Stub[] {
  const code = [...codeIn(blocks)];
  if (blocks.some(({ text }) => /\bthe constructor\b/i.test(text))) code.push('constructor');
  const isWhole = (file: string): boolean => blocks.some(({ text }) => text.includes(`Write the functions of ${file}`));
  const named = stubs.filter(
    ({ name, file }) => isNamedIn(code, name) || code.includes(name.split('.')[0]!) || isWhole(file),
  );
  return named.length > 0 ? named : stubs.filter(({ file }) => code.includes(file));
}

/** Writes the part's files of the reference, in which the `unwritten` functions throw as their stubs do. */
function writeSolution(home: string, part: Part, unwritten: readonly Stub[]): void {
  for (const file of new Set(stubsOf(part).map((stub) => stub.file))) {
    const pieces = piecesOf(read('reference', part.folder, file))!.map(({ name, comment, code, signature }) =>
      unwritten.some((stub) => stub.file === file && stub.name === name)
        ? `${comment}${signature}{ throw new Unwritten('${part.folder}: ${name}'); }`
        : comment + code,
    );
    const text = `import { NotImplemented as Unwritten } from '#kit/errors';\n${pieces.join('')}`;
    writeFileSync(join(home, part.folder, file), text);
  }
}

/** The stubs that are left after each task of a part. Parts that share a folder continue each other's work. */
function stubsAfterTasks(part: Part): readonly (readonly Stub[])[] {
  const before = PARTS.slice(0, PARTS.indexOf(part)).findLast(({ folder }) => folder === part.folder);
  let left = before === undefined ? stubsOf(part) : stubsAfterTasks(before).at(-1)!;
  return tasksOn(readPage(pageFile(part))).map((task) => {
    const asked = askedFor(task, left);
    return (left = left.filter((stub) => !asked.includes(stub)));
  });
}

/** The search of `next`, on a worker that all searches share, as in a watch. */
async function searchFailure(folder: string, part: Part, tests: PlannedTest[]): Promise<TestResult | undefined> {
  const [parts, round] = [[EDITION.part(part.name)!], pool.nextRound()];
  const code = { course: EDITION, solution: { name: folder, folder }, assumed: new Set<string>() };
  const search = new FailureSearch(code, parts, { takePool: () => round, usesFailures: true, running() {} });
  for (const task of tasksOfCourse(parts, tests, EDITION)) {
    if (await search.fails(task)) return search.firstFailure(task);
    search.remember();
  }
  return undefined;
}

const NAMED_PARTS = PARTS.map((part) => [part.name, part] as const);

test.each(NAMED_PARTS)('the tasks of %s end in order', async (_, part) => {
  const selection = select({ parts: [part.name], includesEarlyChecks: true }, EDITION);
  const tests = selection.tests.flatMap((planned) => {
    if (planned.test.kind !== 'simulated') return [];
    return planned.test.method === 'scripted' ? planned : { ...planned, seeds: 1, isCoverageOptional: true };
  });
  const positions = tests.map(({ test }) => taskOfTest(test.id, EDITION));
  const states = stubsAfterTasks(part);
  const folder = folderForTest();
  cpSync(join(PROJECT_ROOT, 'reference'), folder, { recursive: true });
  for (const [at, unwritten] of states.entries()) {
    if (unwritten.length === 0 || !positions.includes(at)) continue;
    writeSolution(folder, part, unwritten);
    const next = await searchFailure(folder, part, tests);
    // A later task that has no function to write may pass at once.
    const writing = states.findIndex(({ length }) => length < unwritten.length);
    const expected = writing < 0 ? undefined : Math.min(...positions.filter((position) => position >= writing));
    const found = { after: at, task: next && taskOfTest(next.id, EDITION), failure: next?.failure!.message };
    expect(found).toEqual({ ...found, task: expected });
  }
});

test.each(NAMED_PARTS)('the tasks of %s ask for all of its functions', (_, part) => {
  const last = PARTS.findLast(({ folder }) => folder === part.folder)!;
  expect(stubsAfterTasks(last).at(-1)).toEqual([]);
});

test.each(NAMED_PARTS)('no command in a task of %s runs a test of a later task', (_, part) => {
  const early = tasksOn(readPage(pageFile(part))).flatMap((task, at) =>
    gradeCommands(task, part.name)
      .flat()
      .flatMap((text) =>
        select({ parts: [part.name], test: text }, EDITION).tests.map(({ test }) => ({ text, id: test.id })),
      )
      .filter(({ id }) => taskOfTest(id, EDITION) > at),
  );
  expect(early).toEqual([]);
});
