import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { partState } from '#grader/result-cache/files-state';
import { SolutionCache } from '#grader/result-cache/solution-cache';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { discardFiles } from '#server/system/files';

import { reportName } from './report-source';
import { REPORT_ENDINGS } from './write-report';

/** A file that shows a run of a test. */
interface Written {
  readonly hash: string;
  readonly seed: number;
  /** The version of the code that ran. */
  readonly version: string;
}

/** The files of one test, by their absolute paths. */
type FilesOfTest = Readonly<Record<string, Written>>;

/**
 * Removes the files of a test that a new result makes outdated: its reports, replay files and pages of the debugger.
 * It removes only files that were written for the same solution and have not changed since, and those that a new report
 * would overwrite.
 */
export class OldReports {
  private readonly cache: SolutionCache<FilesOfTest>;
  private readonly folder: string;
  /** The files that this command has written. A read-only installation has no cache that knows them. */
  private readonly fresh = new Set<string>();

  /**
   * Create it before the tests start, because the student may save a file while they run.
   * @param folder where this command writes reports
   * @param version identifies the code that runs. Default: a hash of the solution's parts
   */
  constructor(
    folder: string,
    private readonly code: GradedCode,
    private readonly version = versionOf(code),
  ) {
    this.folder = resolve(folder);
    this.cache = new SolutionCache('reports', code.solution);
  }

  /** Call it after the new reports are written. @param plans include the plan of each result */
  update(results: readonly TestResult[], plans: readonly PlannedTest[]): void {
    const before = this.cache.read();
    const after = { ...before };
    for (const result of results) {
      const key = this.keyOf(result.id);
      const plan = plans.find(({ test }) => test.id === result.id)!;
      const files = this.updateTest(result, plan, before[key] ?? {});
      if (Object.keys(files).length === 0) delete after[key];
      else after[key] = files;
    }
    if (JSON.stringify(after) !== JSON.stringify(before)) this.cache.write(after);
  }

  /** Notes a further file that shows a run of this code. */
  add(testId: string, seed: number, file: string): void {
    const [tests, key] = [this.cache.read(), this.keyOf(testId)];
    this.cache.write({ ...tests, [key]: { ...tests[key], ...this.describe([resolve(file)], seed) } });
  }

  private updateTest({ id, verdict, failure }: TestResult, plan: PlannedTest, before: FilesOfTest): FilesOfTest {
    const page = failure?.report;
    const added = page == null ? {} : this.describe(filesOf(resolve(page).replace(/\.html$/, '')), failure!.seed!);
    for (const file of Object.keys(added)) this.fresh.add(file);
    const files = { ...before, ...added };
    for (const [file, written] of Object.entries(files)) {
      if (file in added || !this.isOutdated(file, written, verdict === 'pass', plan)) continue;
      if (hashOf(file) === written.hash) discardFiles(file);
      delete files[file];
    }
    // A failure can lack a report, such as a very long run. Then no other run's report may stand in its place.
    if (failure?.seed != null && page == null && includesSeed(plan, failure.seed))
      for (const file of filesOf(join(this.folder, reportName(id, failure.seed))))
        if (!(file in files) && !this.fresh.has(file)) discardFiles(file);
    return files;
  }

  private isOutdated(file: string, { seed, version }: Written, passes: boolean, plan: PlannedTest): boolean {
    // Somebody who names another folder may want to compare two failures.
    if (!passes && dirname(file) !== this.folder) return false;
    if (includesSeed(plan, seed)) return passes || version !== this.version;
    // The seed may still fail, and a soak may have needed hours to find it. So its run can still be replayed.
    return version !== this.version && !file.endsWith('.replay.json');
  }

  /** The parts that were taken from the reference belong to the key, because they change which code runs. */
  private keyOf(testId: string): string {
    return [testId, ...[...this.code.assumed].sort()].join(' ');
  }

  private describe(files: readonly string[], seed: number): FilesOfTest {
    const described = files.map((file) => [file, { hash: hashOf(file), seed, version: this.version }] as const);
    return Object.fromEntries(described.filter(([, written]) => written.hash !== ''));
  }
}

/** A replayed run is only a variation of its seed's run. */
function includesSeed({ firstSeed, seeds, variation }: PlannedTest, seed: number): boolean {
  return variation === undefined && seed >= firstSeed && seed < firstSeed + seeds;
}

function versionOf({ course, solution }: GradedCode): string {
  return hash('sha256', course.folders.map((folder) => partState(join(solution.folder, folder))?.hash).join());
}

function filesOf(base: string): string[] {
  return REPORT_ENDINGS.map((ending) => `${base}${ending}`);
}

/** Empty if the file is missing or cannot be read. */
function hashOf(file: string): string {
  try {
    return hash('sha256', readFileSync(file));
  } catch {
    return '';
  }
}
