import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { bundle } from '#browser/build/bundle';
import { precompile } from '#browser/playground/types/precompile';
import { precompiledFiles } from '#cli/debug/precompiled';
import { below, givenSources, sourcesIn } from '#cli/debug/solution-files';
import { PROJECT_ROOT } from '#grader/root';
import { launchWithProfile } from '#harness/report/testing/chromium';
import { PART_FOLDERS } from '#kit/parts';

import type { GradingRequest, GradingResult, PlannedSeeds } from './grading';

/** The root of the page's virtual file system. */
const HOME = '/typekv';

export interface BrowserGrader {
  /**
   * Grades a solution in the browser.
   * @param folder the solution's folder, which has a subfolder for each part
   */
  grade(
    folder: string,
    tests: readonly PlannedSeeds[],
    options?: { readonly confirm: boolean },
  ): Promise<readonly GradingResult[]>;
  close(): Promise<void>;
}

/** A page in Chromium, opened from disk, that grades with the same code as the command line. */
export async function startBrowserGrader(): Promise<BrowserGrader> {
  const [program, page] = await Promise.all([
    bundle('browser/worker/worker.ts'),
    bundle('browser/testing/grading-page.ts'),
  ]);
  const home = mkdtempSync(join(tmpdir(), 'typekv-browser-'));
  const browser = await launchWithProfile();
  writeFileSync(join(home, 'page.js'), page);
  writeFileSync(join(home, 'page.html'), '<!doctype html><title>Grader</title><script src="page.js"></script>');
  const tab = await browser.newPage();
  await tab.goto(pathToFileURL(join(home, 'page.html')).href);
  return {
    grade: (folder, tests, { confirm } = { confirm: false }) =>
      gradeIn(tab, { ...solutionIn(folder), program, tests, confirm }),
    async close() {
      await browser.close();
      rmSync(home, { recursive: true, force: true });
    },
  };
}

function gradeIn(tab: Page, request: GradingRequest): Promise<readonly GradingResult[]> {
  return tab.evaluate(
    (asked) =>
      (globalThis as unknown as { gradeTests(asked: GradingRequest): Promise<GradingResult[]> }).gradeTests(asked),
    request,
  );
}

/** As in the playground, a solution is precompiled, and the reference itself is not. */
function solutionIn(folder: string): Pick<GradingRequest, 'files' | 'folders'> {
  const sources = below('labs', sourcesIn(folder));
  const written = folder === join(PROJECT_ROOT, 'reference') ? [] : Object.entries(sources);
  const files = {
    ...below(HOME, { ...givenSources(PROJECT_ROOT), ...sources }),
    ...precompiledFiles(HOME, Object.fromEntries(written.map(([path, text]) => [path, precompile(path, text)]))),
  };
  return { files, folders: Object.fromEntries(PART_FOLDERS.map((part) => [part, `${HOME}/labs/${part}`])) };
}
