import { setImmediate as hostTurn } from 'node:timers/promises';

import { optional } from '#grader/run/explain/omissions';
import { renderReport } from '#harness/report/html/page';
import { printReport } from '#harness/report/text';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { TestRun } from '#grader/run/test-run';
import { isWriteError, reasonOf } from '#grader/file-error';
import { visibleTexts } from '#kit/visible-text';
import { discardFiles, writeFiles } from '#server/system/files';

import type { Explanation } from './failure-facts';
import { htmlBundle } from './html-bundle';
import { type ReportSource, reportSource } from './report-source';

/** Where commands write reports, unless an option names another folder. */
export const REPORTS = 'reports';

/** The file name suffixes of a report. */
export const REPORT_ENDINGS = ['.replay.json', '.txt', '.html'] as const;

/** The script of all reports. A read-only checkout has no cache, and would build it for each of them. */
let script: string | undefined;

/**
 * Renders a failing run as a page and as text, and a file for `--replay` if a command can use it.
 * @returns the texts of the files by path; `undefined` if the report has to be left out
 */
export function renderFiles(source: ReportSource): ReadonlyMap<string, string> | undefined {
  return optional('report', () => {
    const { base, replay, report } = source;
    script ??= htmlBundle();
    const files = new Map([
      [`${base}.txt`, printReport(report)],
      [`${base}.html`, renderReport(visibleTexts(report), script)],
    ]);
    if (report.replay !== '') files.set(`${base}.replay.json`, `${JSON.stringify(replay, null, 2)}\n`);
    return files;
  });
}

/** @returns whether the report was written */
export function writeReport(source: ReportSource): boolean {
  const files = renderFiles(source);
  if (files === undefined) return false;
  writeFiles('', files);
  // Not every report has a replay file, and that of an earlier report is another run.
  const replay = `${source.base}.replay.json`;
  if (!files.has(replay)) discardFiles(replay);
  return true;
}

export function explanationOf({ report }: Pick<ReportSource, 'report'>): Explanation {
  const { headline, story, clues, earlier, hint, replay, debug, settings, threshold, isShrunk, isScripted } = report;
  return visibleTexts({
    headline,
    story,
    clues,
    earlier,
    hint,
    replay,
    debug,
    settings,
    threshold,
    isShrunk,
    isScripted,
  });
}

/**
 * Writes the reports for the failures of one grade. If the folder is not writable, the reports are skipped and the
 * grade still succeeds.
 */
export class Reports {
  /** The paths of the pages, by test. */
  private readonly written = new Map<string, string>();
  /** What the terminal shows of each report, by test, also if the report could not be written. */
  readonly explanations = new Map<string, Explanation>();
  /** Why the folder cannot be written, in one sentence; empty if it can. */
  readonly problems: string[] = [];

  constructor(
    private readonly folder: string,
    private readonly code: GradedCode,
    private readonly options: { readonly isReplay?: boolean } = {},
  ) {}

  write(run: TestRun): void {
    optional('report', () => this.explainAndWrite(run));
  }

  private explainAndWrite(run: TestRun): void {
    const source = reportSource(this.folder, run, this.code, this.options);
    if (source === undefined) return;
    this.explanations.set(run.test.id, explanationOf(source));
    try {
      if (writeReport(source)) this.written.set(run.test.id, `${source.base}.html`);
    } catch (error) {
      if (!isWriteError(error)) throw error;
      if (this.problems.length === 0)
        this.problems.push(`--report ${this.folder}: reports were not written (${reasonOf(error)}).`);
    }
  }

  /**
   * Writes the report of each failure, and stops early when `isOver` returns true. Signals are handled between reports.
   */
  async writeAll(runs: readonly TestRun[], isOver: () => boolean): Promise<void> {
    for (const run of runs) {
      await hostTurn();
      if (isOver()) return;
      this.write(run);
    }
  }

  /** The path of the report of a test's failure; `null` if there is no report. */
  pathOf(run: TestRun): string | null {
    return this.written.get(run.test.id) ?? null;
  }
}
