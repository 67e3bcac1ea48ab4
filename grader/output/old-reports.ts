import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

import { SolutionCache } from '#grader/result-cache/solution-cache';
import type { Solution } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { discardFiles } from '#server/system/files';

import { REPORT_ENDINGS } from './write-report';

/** The hashes of the report files that were written for one test, keyed by file path. */
type Written = Readonly<Record<string, string | undefined>>;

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
      for (const [file, hash] of Object.entries(written.get(key) ?? {}))
        if (hash !== undefined && hashOf(file) === hash) discardFiles(file);
      written.delete(key);
    }
    this.cache.write(Object.fromEntries(written));
  }
}

/** @param page the path of the report's page */
function hashesOf(page: string): Written {
  const base = resolve(page.replace(/\.html$/, ''));
  const files = REPORT_ENDINGS.map((ending) => `${base}${ending}`);
  return Object.fromEntries(files.map((file) => [file, hashOf(file)]));
}

/** `undefined` if the file is missing or cannot be read. */
function hashOf(file: string): string | undefined {
  try {
    return createHash('sha256').update(readFileSync(file)).digest('hex');
  } catch {
    return undefined;
  }
}
