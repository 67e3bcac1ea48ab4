/**
 * Runs `npx typekv class` without its slow steps, and stops it on request: `node stopped-class.ts STOP HOME...`. It
 * runs the words of `HOME/command` in each home. A solution fails the tests whose ids begin as its comment says.
 *
 * STOP is `never`, `grade` to wait forever in the first grade, or `writes` to save what a kill at each write would
 * leave: the home is copied to `HOME-1`, `HOME-2`, and so on. A killed process runs no cleanup, so the copy is exact.
 */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join, relative, resolve } from 'node:path';

import type * as Main from '#cli/main';
import { EDITION } from '#grader/catalogue/course';
import { RunningCode } from '#grader/result-cache/running-code';
import { select } from '#grader/run/plan/plan';
import type { GradeJob } from '#teach/class/jobs/job';

const [stop, ...homes] = process.argv.slice(2);
const load = createRequire(__filename);

function replaceModule(name: string, exports: object): void {
  load.cache[load.resolve(name)] = { exports, loaded: true } as NodeJS.Module;
}

async function run({ files, options }: GradeJob): Promise<object> {
  if (stop === 'grade') await new Promise(() => setInterval(() => console.log('grading'), 50));
  const fails = /fails (\S+)/.exec(atob(Object.values(files)[0]!))![1]!;
  const tests = select({ parts: options.parts }, EDITION).tests.map(({ test: { id, points } }) => ({
    id,
    name: id,
    points,
    seedsRun: 1,
    events: 1,
    traceHash: null,
    ...(id.startsWith(fails) ? { verdict: 'crash', earned: 0 } : { verdict: 'pass', earned: points }),
  }));
  const results = { earned: 0, possible: 0, wallSeconds: 0, cpuSeconds: 0, parts: [{ part: 'lab1', tests }] };
  return { kind: 'graded', results, reports: [] };
}

replaceModule('#teach/class/open-queue', {
  checkFirstRun() {},
  openQueue: async () => ({ queue: { run, close: async () => {} } }),
});
replaceModule('#teach/class/type-errors', { typeErrorsOf: async () => new Map() });
replaceModule('#cli/pack/stub-texts', { stubTexts: async () => new Map() });
replaceModule('#grader/output/html-bundle', { htmlBundle: () => '' });
replaceModule('#grader/result-cache/fingerprint', { typekvFingerprint: () => ({ hash: 'this' }) });
replaceModule('#teach/class/similarity/find-similar', { findSimilar: () => [] });
RunningCode.prototype.compare = () => undefined;

let writes = 0;
for (const name of ['writeFileSync', 'appendFileSync', 'renameSync', 'unlinkSync', 'mkdirSync', 'rmdirSync'] as const) {
  const original = fs[name] as (path: unknown, ...rest: unknown[]) => unknown;
  const counted = (path: unknown, ...rest: unknown[]): unknown => {
    if (stop === 'writes' && resolve(String(path)).startsWith(resolve('grades'))) {
      const copy = `${process.cwd()}-${++writes}`;
      // Reading the locked file would release the lock on Linux, and fail on Windows.
      fs.cpSync('.', copy, { recursive: true, filter: (file) => basename(file) !== 'LOCK' });
      // The kill comes in the middle of a file.
      const content = rest[0] as string | Uint8Array;
      if (name.endsWith('FileSync'))
        original(join(copy, relative('.', String(path))), content.slice(0, Math.floor(content.length / 2)));
    }
    return original(path, ...rest);
  };
  Object.assign(fs, { [name]: counted });
}

async function runAll(): Promise<void> {
  const { runCommand } = load('#cli/main') as typeof Main;
  for (const home of homes) {
    process.chdir(home);
    const code = await runCommand(fs.readFileSync(join(home, 'command'), 'utf8').split(' '));
    if (code !== 0) process.exitCode = code;
  }
  console.log(`writes: ${writes}`);
}

void runAll();
