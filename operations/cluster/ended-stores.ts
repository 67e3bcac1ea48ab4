import type { LocalCluster } from '#server/supervisor/local-cluster';
import { explainEnd, StartFailed, type StoreUnusable } from '#server/supervisor/start-failures';
import type { StoreFailure } from '#server/store-process/store-messages';
import type { StoreEnd } from '#server/supervisor/supervised-store';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { hasReferenceOf } from '#grader/edition';

import { codeHint } from './code-hints';

/**
 * A store that was killed from outside restarts after this time, so that the user can watch the others continue without
 * it.
 */
const RESTART_MS = 5_000;

/** The errors whose message names the cause. */
const CLEAR_ERRORS = ['TypeKVError', 'SolutionError', 'ForbiddenCall', 'EntriesLost', 'OlderCopy'];

export interface EndedStoresEnvironment {
  readonly cluster: LocalCluster;
  readonly solution: string;
  /** Calls `act` after the delay, unless the cluster stops first. */
  readonly later: (delayMs: number, act: () => void) => void;
  readonly isStopping: () => boolean;
  readonly restarted: (storeId: number) => void;
  /** Prints what to do about the stores that do not run. */
  readonly advise: (options: { readonly isRunning: boolean }) => Promise<void>;
}

/**
 * Handles the exit of store processes. It restarts killed stores. For other exits, it prints the reason and what to
 * do.
 */
export class EndedStores {
  /** The ids of the stores that exited on their own or failed to start. */
  private readonly down = new Set<number>();

  constructor(private readonly environment: EndedStoresEnvironment) {}

  has(storeId: number): boolean {
    return this.down.has(storeId);
  }

  /** Forgets the exit of a store, after the user has restarted it. */
  delete(storeId: number): void {
    this.down.delete(storeId);
  }

  notStarted(error: StoreUnusable | StartFailed): void {
    this.down.add(error.storeId);
    if (error instanceof StartFailed) this.complain(error.storeId, error.failure, error.message);
    else printError(error.message);
  }

  /**
   * Handles the exit of a store's process.
   * @returns an exit code if the cluster cannot continue
   */
  async ended(storeId: number, end: StoreEnd): Promise<ExitCode | undefined> {
    const { failure, signal } = end;
    const { cluster, advise } = this.environment;
    if (signal !== null) {
      print(`store ${storeId} was killed (${signal}). It restarts in ${RESTART_MS / 1000} s.`);
      // Node aborts a process that has run out of memory.
      if (signal === 'SIGABRT') for (const line of codeHint(cluster.record.solution)) print(line);
      this.environment.later(RESTART_MS, () => void this.restart(storeId));
      return undefined;
    }
    this.down.add(storeId);
    const result = this.complain(storeId, failure, explainEnd(storeId, end));
    const isLast = [...cluster.addresses.keys()].every((id) => this.down.has(id));
    if (isLast) printError('All stores have stopped.');
    if (failure?.name === 'NotImplemented') return result;
    await advise({ isRunning: !isLast });
    return isLast ? result : undefined;
  }

  private async restart(storeId: number): Promise<void> {
    const { cluster, isStopping, restarted, advise } = this.environment;
    // In the meantime, the store may have been replaced, or restarted by the user.
    if (!cluster.addresses.has(storeId) || cluster.hasProcess(storeId)) return;
    try {
      await cluster.startStore(storeId);
      restarted(storeId);
      print(`store ${storeId} restarted, process ${cluster.pid(storeId)}.`);
    } catch (error) {
      if (isStopping()) return;
      print((error as Error).message);
      await advise({ isRunning: true });
    }
  }

  /** Prints why the code of a store failed. A stack is printed only if the message alone does not name the cause. */
  complain(storeId: number, failure: StoreFailure | undefined, message: string): ExitCode {
    const { solution } = this.environment;
    if (failure?.name === 'NotImplemented') {
      const advice = hasReferenceOf(['lab1', 'lab2'])
        ? 'add --solution reference to run the reference, or --assume with the parts that you lack'
        : 'it needs all of lab1 and lab2';
      const own = solution === 'reference' ? '' : ` The cluster runs with the code of ${solution}; ${advice}.`;
      printError(`store ${storeId}: ${failure.message}.${own}`);
      return EXIT.failed;
    }
    const isClear = failure === undefined || CLEAR_ERRORS.includes(failure.name);
    printError(isClear ? message : message.replace(failure.message, failure.stack ?? failure.message));
    return EXIT.failed;
  }
}
