import { copyFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { type Solution, foldersFor } from '#grader/run/plan/solution';
import type { PartFolders } from '#grader/worker/task';

/** Files of TypeKV that a test may load or that decide its verdict. */
export const GIVEN_FILES = [
  'server/grpc/limits.ts',
  'sql/errors.ts',
  'kit/engine.ts',
  'kit/parts.json',
  'reference/lab4a/mvcc.ts',
  'cluster/store/store.ts',
  'harness/workers/pool/watchdog.js',
  'grader/parts/lab1/tests/index.ts',
  'grader/run/check-answer.ts',
  'cli/commands/grade.ts',
  'teach/class/results.ts',
  'package.json',
  'package-lock.json',
  'node_modules/.package-lock.json',
  'tsconfig.json',
  'typekv',
];

/** Files of TypeKV that no test loads. */
export const OTHER_FILES = [
  'docs/lab1.md',
  'kit/engine.test.ts',
  'grader/parts/lab1/mutants/store.mutants',
  'tests/grader/requirements.ts',
  'README.md',
  'reports/lab1/put.replay.json',
  'submissions/ada/labs/lab1/raw-api.ts',
  'results.json',
];

/** Files of a solution. */
export const SOLUTION_FILES = [
  'lab1/raw-api.ts',
  'lab1/own/index.ts',
  'lab1/mine.test.ts',
  'lab2a/log.ts',
  'lab2a/ready.ts',
  'lab2b/apply.ts',
];

/** A test fixture: a miniature TypeKV project with a solution in `labs/`. */
export interface InventedCourse {
  readonly root: string;
  readonly solution: Solution;
  readonly folders: PartFolders;
  write(file: string, text: string): void;
  discard(): void;
}

export function inventCourse(): InventedCourse {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-course-')));
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  for (const file of [...GIVEN_FILES, ...OTHER_FILES, ...SOLUTION_FILES.map((name) => `labs/${name}`)])
    write(file, `// ${file}\n`);
  copyFileSync(join(PROJECT_ROOT, 'package.json'), join(root, 'package.json'));
  const solution = { name: 'invented', folder: join(root, 'labs') };
  const folders = foldersFor(solution, EDITION.partsNamed('lab2b')!, new Set());
  return { root, solution, folders, write, discard: () => rmSync(root, { recursive: true, force: true }) };
}

export function planOf(part: string, change: Partial<PlannedTest> = {}): PlannedTest {
  const test = { id: `${part}/test`, part, kind: 'simulated' } as PlannedTest['test'];
  return { test, firstSeed: 1, seeds: 50, ...change };
}

export function resultOf({ test }: PlannedTest, verdict: TestResult['verdict'], rule = 'durability'): TestResult {
  const result = { id: test.id, verdict, cpuSeconds: 2, earned: verdict === 'pass' ? 1 : 0 } as TestResult;
  return verdict === 'pass'
    ? result
    : { ...result, failure: { rule, message: 'lost' } as TestResult['failure'] & object };
}
