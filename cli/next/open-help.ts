/**
 * Opens the lesson, the report or the debugger for `next --watch`. Each function returns a message with the page's
 * address, because there may be no browser.
 */
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Course } from '#grader/catalogue/course';
import { REPORTS } from '#grader/output/write-report';
import { PROJECT_ROOT } from '#grader/root';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { UsageError } from '#grader/usage-error';
import { NO_WINDOW } from '#server/system/system';
import { openInBrowser } from '#cli/debug/open-in-browser';
import { findPage } from '#cli/docs/find-page';
import { openPage, pageUrl } from '#cli/docs/open-page';
import { filesOfSite } from '#cli/docs/write-site';
import { findReplayFile } from '#cli/grade/last-failure';

import type { NextTest } from './print-next';

const SITE = 'site';

export async function openLesson({ docs, toOpen }: NextTest, course: Course, signal: AbortSignal): Promise<string> {
  await runTypekv(['docs', docs, '--output', SITE], course, signal);
  const address = findPage(docs, filesOfSite(SITE));
  openPage(SITE, address);
  // VS Code would open the site's page as text. Its terminal gets a link to the Markdown: see `pagePaths`.
  return opened(URL.canParse(toOpen) ? toOpen : pageUrl(SITE, address));
}

export function openReport({ test }: NextTest): string {
  return openFile(test.failure!.report!);
}

export async function openDebugger({ test }: NextTest, code: GradedCode, signal: AbortSignal): Promise<string> {
  const { report, seed } = test.failure!;
  const file = join(REPORTS, `debug-${test.id.replace('/', '-')}-${seed}.html`);
  // Prefer the shrunk run, because the story on the screen is about it.
  const replay = findReplayFile(report);
  const run = replay === undefined ? ['--test', test.id, '--seed', String(seed)] : ['--replay', replay];
  const assume = code.assumed.size === 0 ? [] : ['--assume', [...code.assumed].join(',')];
  const part = test.id.split('/')[0]!;
  await runTypekv(
    ['debug', part, ...run, '--solution', code.solution.name, ...assume, '--output', file],
    code.course,
    signal,
  );
  return openFile(file);
}

function openFile(file: string): string {
  openInBrowser(resolve(file));
  return opened(pathToFileURL(file).href);
}

function opened(url: string): string {
  return `If no browser opens, open this address:\n${url}`;
}

/**
 * Runs a command with the same course file in another process, so that saves and keys are handled meanwhile.
 * @throws UsageError with the command's message if it fails
 */
function runTypekv(words: readonly string[], course: Course, signal: AbortSignal): Promise<void> {
  return new Promise((done, fail) => {
    execFile(
      process.execPath,
      [join(PROJECT_ROOT, 'typekv'), ...words, ...course.commandOptions],
      { signal, ...NO_WINDOW },
      (error, _, stderr) => (error === null ? done() : fail(new UsageError(stderr.trim() || error.message))),
    );
  });
}
