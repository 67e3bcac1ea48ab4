import { setImmediate as hostTurn } from 'node:timers/promises';

import { renderReport } from '#harness/report/html/page';
import { printReport } from '#harness/report/text';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { TestRun } from '#grader/run/test-run';
import { isWriteError, reasonOf } from '#grader/file-error';
import { visibleTexts } from '#kit/visible-text';
import { writeFiles } from '#server/system/files';

import type { Explanation } from './failure-facts';
import { htmlBundle } from './html-bundle';
import { type ReportSource, reportSource } from './report-source';

/** The file name suffixes of a report. */
export const REPORT_ENDINGS = ['.replay.json', '.txt', '.html'] as const;

/** The script of all reports. A read-only checkout has no cache, and would build it for each of them. */
let script: string | undefined;

/** The texts of a report's files by path, or a sentence that says why there are none. */
export type RenderedReport = { readonly files: ReadonlyMap<string, string> } | { readonly problem: string };

/**
 * Renders a failing run as a page and as text, and a file for `--replay` if a command can use it. A report contains
 * whatever a solution or a test has produced. So an error here costs only this report, and never a grade.
 */
export function renderFiles(source: ReportSource): RenderedReport {
  script ??= htmlBundle();
  try {
    const { base, replay, report } = source;
    const files = new Map([
      [`${base}.txt`, printReport(report)],
      [`${base}.html`, renderReport(visibleTexts(report), script)],
    ]);
    if (report.replay !== '') files.set(`${base}.replay.json`, `${JSON.stringify(replay, null, 2)}\n`);
    return { files };
  } catch (error) {
    return { problem: `TypeKV could not make the report ${source.base}: ${String(error)}` };
  }
}

/** @returns why the report could not be rendered; `undefined` if it was written */
export function writeReport(source: ReportSource): string | undefined {
  const rendered = renderFiles(source);
  if ('problem' in rendered) return rendered.problem;
  writeFiles('', rendered.files);
  return undefined;
}

export function explanationOf({ report }: Pick<ReportSource, 'report'>): Explanation {
  const { headline, story, clues, earlier, hint, replay, debug, settings, isShrunk, isScripted } = report;
  return visibleTexts({ headline, story, clues, earlier, hint, replay, debug, settings, isShrunk, isScripted });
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
  /** Why reports are missing, in one sentence; empty if none is. */
  readonly problems: string[] = [];

  constructor(
    private readonly folder: string,
    private readonly code: GradedCode,
  ) {}

  write(run: TestRun): void {
    const source = reportSource(this.folder, run, this.code);
    if (source === undefined) return;
    this.explanations.set(run.test.id, explanationOf(source));
    try {
      const problem = writeReport(source);
      if (problem === undefined) this.written.set(run.test.id, `${source.base}.html`);
      else if (this.problems.length === 0) this.problems.push(problem);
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
