import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { optional } from '#grader/run/explain/omissions';
import type { FailureReport } from '#harness/report/report-data';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { ReplayFile } from '#grader/run/plan/replay-file';
import type { TestRun } from '#grader/run/test-run';
import { withSlashes } from '#server/system/paths';

import { reportData } from './report-data';

/** The plain JSON data from which the files of a report are generated. */
export interface ReportSource {
  /** The path of the report's files, without extension. It uses `/` on every system, because pages link to it. */
  readonly base: string;
  readonly replay: ReplayFile;
  readonly report: FailureReport;
}

/**
 * `undefined` if the run has no report.
 * @param isReplay whether the run comes from a file. Many such runs can have one seed, so each gets a name of its own.
 */
export function reportSource(
  folder: string,
  run: TestRun,
  code: GradedCode,
  { isReplay = false } = {},
): ReportSource | undefined {
  if (run.explanation === undefined) return undefined;
  const { seed, variation } = run.explanation;
  const replay: ReplayFile = { schema: 1, test: run.test.id, seed, variation: { steps: {}, ...variation } };
  const name = reportName(run.test.id, run.smallestFailure!.seed);
  const base = withSlashes(join(folder, isReplay ? `${name}-replay-${digest(replay)}` : name));
  const replayed = { kind: 'file', testId: run.test.id, file: `${base}.replay.json` } as const;
  return optional('report', () => ({
    base,
    replay,
    report: reportData(run, run.explanation!, replayed, code),
  }));
}

/** The name of the files of a seed's report, without their endings. */
export function reportName(testId: string, seed: number): string {
  return `${testId.replace('/', '-')}-${seed}`;
}

function digest(replay: ReplayFile): string {
  return createHash('sha256').update(JSON.stringify(replay)).digest('hex').slice(0, 8);
}
