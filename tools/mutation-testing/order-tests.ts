/**
 * Writes `grader/parts/common/first-tests.json`: the tests whose first seed kills many mutants in little CPU time come
 * first. Run it when many tests or mutants are new:
 *
 *     npx typekv grade --solution reference --seeds 3 --json results.json
 *     node -r ./harness/typescript/register.js tools/mutation-testing/order-tests.ts results.json
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { readKnownKills } from '#grader/mutants/known-kills';
import { PROJECT_ROOT } from '#grader/root';
import type { GradeResults, TestResult } from '#grader/run/results';
import { PARTS, PART_FOLDERS } from '#kit/parts';

/** A test that kills no mutant is credited with this many kills, so that such tests are also ordered cheapest first. */
const UNKNOWN_KILLS = 0.1;

/** The minimum time of a test, in seconds. Shorter times appear as 0 in the results. */
const MIN_SECONDS = 0.01;

const results = JSON.parse(readFileSync(process.argv[2]!, 'utf8')) as GradeResults;
const killers = Object.values(readKnownKills()).map(({ test }) => test);

function killsPerSecond({ id, cpuSeconds, seedsRun }: TestResult): number {
  const kills = killers.filter((killer) => killer === id).length + UNKNOWN_KILLS;
  return kills / Math.max(MIN_SECONDS, cpuSeconds / Math.max(1, seedsRun));
}

// Keep the tests of a folder together: each folder has its own suite, which a worker loads when its first test runs.
const inOrder = PART_FOLDERS.flatMap((folder) => {
  const inFolder = results.parts.filter(({ part }) => PARTS.some((one) => one.name === part && one.folder === folder));
  return inFolder.flatMap(({ tests }) => tests).sort((left, right) => killsPerSecond(right) - killsPerSecond(left));
});
writeFileSync(
  join(PROJECT_ROOT, 'grader', 'parts', 'common', 'first-tests.json'),
  `${JSON.stringify(
    inOrder.map(({ id }) => id),
    null,
    2,
  )}\n`,
);
