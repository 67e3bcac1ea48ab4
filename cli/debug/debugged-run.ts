import { existsSync } from 'node:fs';

import { warnAboutEncodings } from '#cli/warn-about-encodings';
import { withEarlierParts } from '#grader/catalogue/course-part';
import { compileTestFile } from '#grader/catalogue/extra-test-host';
import { optionsToFind } from '#grader/catalogue/extra-tests';
import { type PageTest, pageTest } from '#grader/catalogue/page-tests';
import { PROJECT_ROOT } from '#grader/root';
import type { PlannedTest, Selection } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import { findHelpers } from '#harness/workers/loader/helper-files';
import { toJavaScript } from '#harness/workers/loader/javascript';
import { SolutionError } from '#harness/workers/loader/solution-error';
import { readUserText } from '#grader/user-text';
import { decodeText } from '#kit/decode-text';

import { below, givenSources, sourcesIn } from './solution-files';
import type { DebuggedRun } from './messages';
import { type Precompiled, TESTS_FOLDER, precompiledFiles } from './precompiled';

/** The root of the page's virtual file system. */
const HOME = '/typekv';

/**
 * The selected run, with the source files that it needs.
 * @throws UsageError if the run has no events to choose from, or a page cannot load its test
 */
export function debuggedRun(selection: Selection, solutionName: string): DebuggedRun {
  const { test, firstSeed, variation = {} } = onlyTest(selection);
  const extra = pageTest(test);
  if (extra?.missingModule !== undefined)
    throw new UsageError(
      `The debugger cannot show ${test.id}, because this test imports '${extra.missingModule}', which a browser does ` +
        'not have. Its report shows the run. To stop in your code, set a breakpoint and add --in-process to ' +
        'npx typekv grade.',
    );
  const { course } = selection;
  const suite = course.suiteOfTest(test.id)!;
  const { actor } = suite;
  const loadsGivenCode = withEarlierParts([suite]).some((part) => part.actor === 'store');
  const folders = foldersFor(findSolution(solutionName, course), selection.parts, selection.assumed);
  warnAboutEncodings(folders);
  const parts = Object.entries(folders).filter(([, folder]) => existsSync(folder));
  const sources = parts.flatMap(([part, folder]) => Object.entries(below(`labs/${part}`, sourcesIn(folder))));
  for (const [path, file] of findHelpers(Object.values(folders), course.folders))
    sources.push([`labs/${path}`, readUserText(file, file, decodeText)]);
  return {
    testId: test.id,
    seed: firstSeed,
    variation,
    help: course.help,
    folders: Object.fromEntries(Object.keys(folders).map((part) => [part, `${HOME}/labs/${part}`])),
    ...(extra && { extraTests: { files: extra.files, options: optionsToFind(test.id, course) }, actor }),
    files: {
      ...(loadsGivenCode && below(HOME, givenSources(PROJECT_ROOT, course.isWithoutPoints(test.part)))),
      ...(extra && precompiledTests(extra)),
      ...below(HOME, Object.fromEntries(sources)),
      ...precompiledFiles(HOME, Object.fromEntries(sources.map(([path, text]) => [path, precompile(path, text)]))),
    },
  };
}

function precompiledTests({ sources }: PageTest): Readonly<Record<string, string>> {
  const compiled = Object.entries(sources).map(
    ([path, text]) => [path, { code: compileTestFile(path, text) }] as const,
  );
  return precompiledFiles(TESTS_FOLDER, Object.fromEntries(compiled));
}

function precompile(path: string, source: string): Precompiled {
  try {
    return { code: toJavaScript(path, source) };
  } catch (error) {
    if (error instanceof SolutionError) return { error: error.message };
    throw error;
  }
}

function onlyTest({ tests }: Selection): PlannedTest {
  // Prefer tests whose method is `simulation`. Scripted and exploration tests are accepted too, because they may also
  // run stores. If the chosen test runs none, the debugger's page says so.
  const byMethod = ['simulation', 'scripted', 'exploration'].map((method) =>
    tests.filter(({ test }) => test.kind === 'simulated' && test.method === method),
  );
  const simulated = byMethod.find((found) => found.length > 0) ?? [];
  const [first, ...others] = simulated;
  if (first !== undefined && others.length === 0) return first;
  if (first === undefined)
    throw new UsageError(
      'The debugger shows tests in the simulation. This one uses real sockets. Its report shows each call. ' +
        'To stop in your code, set a breakpoint ' +
        'and add --in-process to npx typekv grade.',
    );
  const names = simulated.map(({ test }) => `  ${test.id}: ${test.title}`).join('\n');
  throw new UsageError(
    `Choose one test with --test, or a failure with --replay FILE. Tests that the debugger can show:\n${names}`,
  );
}
