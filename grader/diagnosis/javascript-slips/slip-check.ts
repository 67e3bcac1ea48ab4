import { type ExecFileException, execFile } from 'node:child_process';
import { join, sep } from 'node:path';
import { promisify } from 'node:util';

import { TYPESCRIPT_HOOK } from '#grader/root';
import { omit, optionalAsync } from '#grader/run/explain/omissions';
import type { TestRun } from '#grader/run/test-run';
import { projectConfig } from '#grader/run/type-check';
import type { PartFolders } from '#grader/worker/task';
import type { Failure } from '#harness/verdict/verdict';
import { workerEnvironment } from '#harness/workers/pool/worker-environment';
import { partsNamed } from '#kit/parts';

import type { Slip, SlipSearch } from './slip';

/** The search needs about a second on an idle machine. After this time, the grade is shown without it. */
const TIMEOUT_MS = 60_000;

export interface SlipFindings {
  /** The slips of JavaScript, the most relevant first. Default: none. */
  readonly slips?: readonly Slip[];
}

/** The process is short: optimizing its code and collecting its garbage often would cost more than they save. */
const NODE_FLAGS = ['--no-opt', '--min-semi-space-size=32'];

/**
 * Looks for slips of JavaScript during one grade. The search starts with the first failure, so a passing grade pays
 * nothing. It has its own process, so it runs while failures are shrunk. If it fails, it says so.
 */
export class SlipCheck {
  private readonly abort = new AbortController();
  private readonly failedParts = new Set<string>();
  private found: Promise<readonly Slip[] | undefined> | undefined;

  /** @param home the folder of the solution. Assumed parts are outside of it, and are not searched */
  constructor(
    private readonly home: string,
    private readonly folders: PartFolders,
    private readonly timeoutMs = TIMEOUT_MS,
  ) {}

  testFinished({ test, smallestFailure }: Pick<TestRun, 'test' | 'smallestFailure'>): void {
    if (smallestFailure !== undefined) this.testFailed(test.part, smallestFailure.failure);
  }

  testFailed(part: string, { verdict, cause }: Pick<Failure, 'cause'> & { readonly verdict: string }): void {
    // No slip explains a call of a stub, or a failure of the grader itself.
    if (verdict === 'unknown' || cause?.kind === 'stub') return;
    this.failedParts.add(part);
    this.found ??= optionalAsync('slips', () => this.search().catch((error: ExecFileException) => this.stopped(error)));
  }

  /** The slips in the folders of the parts that failed come first. */
  async findings(): Promise<SlipFindings> {
    const slips = (await this.found) ?? [];
    const failed = [...this.failedParts].flatMap((name) => this.folders[partsNamed(name)?.[0]!.folder ?? name] ?? []);
    const isInFailed = ({ file }: Slip): boolean => failed.some((folder) => file.startsWith(folder + sep));
    return { slips: [...slips.filter(isInFailed), ...slips.filter((slip) => !isInFailed(slip))] };
  }

  cancel(): void {
    this.abort.abort();
  }

  private async search(): Promise<readonly Slip[]> {
    const words = [...NODE_FLAGS, '-r', TYPESCRIPT_HOOK, join(__dirname, 'slip-process.ts')];
    const search = JSON.stringify(slipSearch(this.home, this.folders));
    const options = {
      env: workerEnvironment(),
      timeout: this.timeoutMs,
      killSignal: 'SIGKILL',
      signal: this.abort.signal,
    } as const;
    const { stdout } = await promisify(execFile)(process.execPath, [...words, search], options);
    return JSON.parse(stdout) as Slip[];
  }

  /** @throws unless the search was stopped from outside */
  private stopped(error: ExecFileException): readonly Slip[] {
    if (this.abort.signal.aborted) return [];
    if (typeof error.signal !== 'string') throw new Error(`its process failed\n${error.message}`);
    const reason = error.killed === true ? 'it took too long' : `its process was ended by ${error.signal}`;
    omit({ stage: 'slips', reason, isAtLimit: true });
    return [];
  }
}

/** Includes the earlier parts, because a slip in one of them can fail a test of a later part. */
export function slipSearch(home: string, folders: PartFolders): SlipSearch {
  const own = Object.values(folders).filter((folder) => folder.startsWith(home + sep));
  return { home, project: projectConfig(folders, own) };
}
