import { execFile } from 'node:child_process';
import { join, sep } from 'node:path';
import { promisify } from 'node:util';

import { TYPESCRIPT_HOOK } from '#grader/root';
import type { TestRun } from '#grader/run/test-run';
import { projectConfig } from '#grader/run/type-check';
import type { PartFolders } from '#grader/worker/task';
import { workerEnvironment } from '#harness/workers/pool/worker-environment';
import { PARTS } from '#kit/parts';

import type { Slip, SlipSearch } from './slip';

/** The search needs about a second. After this time, the grade is shown without it. */
const TIMEOUT_MS = 15_000;

/** The process is short: optimizing its code and collecting its garbage often would cost more than they save. */
const NODE_FLAGS = ['--no-opt', '--min-semi-space-size=32'];

/**
 * Looks for slips of JavaScript during one grade. The search starts with the first failure, so a passing grade pays
 * nothing. It has its own process, so it runs while failures are shrunk. If it fails, it finds nothing.
 */
export class SlipCheck {
  private readonly abort = new AbortController();
  private readonly failedParts = new Set<string>();
  private found: Promise<readonly Slip[]> | undefined;

  /** @param home the folder of the solution. Assumed parts are outside of it, and are not searched */
  constructor(
    private readonly home: string,
    private readonly folders: PartFolders,
  ) {}

  testFinished({ test, smallestFailure }: Pick<TestRun, 'test' | 'smallestFailure'>): void {
    const failure = smallestFailure?.failure;
    // No slip explains a call of a stub, or a failure of the grader itself.
    if (failure === undefined || failure.verdict === 'unknown' || failure.cause?.kind === 'stub') return;
    this.failedParts.add(test.part);
    this.found ??= this.search().catch(() => []);
  }

  /** The slips, first those in the folders of the parts that failed. Never rejects. */
  async slips(): Promise<readonly Slip[]> {
    const slips = (await this.found) ?? [];
    const failed = PARTS.filter(({ name }) => this.failedParts.has(name)).map(({ folder }) => this.folders[folder]!);
    const isInFailed = ({ file }: Slip): boolean => failed.some((folder) => file.startsWith(folder + sep));
    return [...slips.filter(isInFailed), ...slips.filter((slip) => !isInFailed(slip))];
  }

  cancel(): void {
    this.abort.abort();
  }

  private async search(): Promise<readonly Slip[]> {
    const words = [...NODE_FLAGS, '-r', TYPESCRIPT_HOOK, join(__dirname, 'slip-process.ts')];
    const search = JSON.stringify(slipSearch(this.home, this.folders));
    const options = { env: workerEnvironment(), timeout: TIMEOUT_MS, signal: this.abort.signal };
    const { stdout } = await promisify(execFile)(process.execPath, [...words, search], options);
    return JSON.parse(stdout) as Slip[];
  }
}

/** Includes the earlier parts, because a slip in one of them can fail a test of a later part. */
export function slipSearch(home: string, folders: PartFolders): SlipSearch {
  const own = Object.values(folders).filter((folder) => folder.startsWith(home + sep));
  return { home, project: projectConfig(folders, own) };
}
