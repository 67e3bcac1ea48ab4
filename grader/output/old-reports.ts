import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';

import { isFileError } from '#grader/file-error';
import { SolutionCache } from '#grader/remembered/solution-cache';
import type { TestResult } from '#grader/run/results';
import type { Solution } from '#grader/run/plan/solution';

import { REPORT_ENDINGS } from './write-report';

/** The hashes of the report files that were written for one test, keyed by file path. */
type Written = Readonly<Record<string, string>>;

/**
 * Removes the reports of a test that passes now. A file is removed only if a grade of the same solution wrote it, and
 * if it has not changed since then.
 */
export class OldReports {
  private readonly cache: SolutionCache<Written>;

  constructor(
    solution: Solution,
    private readonly assumed: ReadonlySet<string>,
  ) {
    this.cache = new SolutionCache('reports', solution);
  }

  /**
   * @param results must come from the default seeds: with other seeds, a test can pass although the reported run still
   *   fails
   */
  update(results: readonly TestResult[]): void {
    const written = new Map(Object.entries(this.cache.read()));
    for (const { id, verdict, failure } of results) {
      // The key includes the parts that were taken from the reference solution (`assumed`), because they change which
      // code runs.
      const key = [id, ...[...this.assumed].sort()].join(' ');
      if (failure?.report != null) written.set(key, { ...written.get(key), ...hashesOf(failure.report) });
      if (verdict !== 'pass') continue;
      for (const [file, hash] of Object.entries(written.get(key) ?? {})) removeUnchanged(file, hash);
      written.delete(key);
    }
    this.cache.write(Object.fromEntries(written));
  }
}

/** @param page the path of the report's page */
function hashesOf(page: string): Written {
  const base = resolve(page.replace(/\.html$/, ''));
  const files = REPORT_ENDINGS.map((ending) => `${base}${ending}`).filter(existsSync);
  return Object.fromEntries(files.map((file) => [file, hashOf(file)]));
}

function hashOf(file: string): string {
  return createHash('sha256').update(readFileSync(file)).digest('hex');
}

/** Removes a file if it still has this hash. Errors are ignored, because a leftover report does no harm. */
function removeUnchanged(file: string, hash: string): void {
  try {
    if (existsSync(file) && hashOf(file) === hash) rmSync(file);
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
}
