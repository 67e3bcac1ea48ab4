import type { LocalCluster } from '#server/supervisor/local-cluster';
import { StartFailed, type StoreUnusable } from '#server/supervisor/start-failures';
import type { StoreFailure } from '#server/store-process/store-messages';
import type { StoreEnd } from '#server/supervisor/supervised-store';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { hasReferenceOf } from '#grader/edition';

import { restartCommand } from './cluster-waits';

/**
 * A store that was killed from outside restarts after this time, so that the user can watch the others continue without
 * it.
 */
const RESTART_MS = 5_000;

export interface EndedStoresEnvironment {
  readonly cluster: LocalCluster;
  readonly solution: string;
  /** Calls `act` after the delay, unless the cluster stops first. */
  readonly later: (delayMs: number, act: () => void) => void;
  readonly isStopping: () => boolean;
  readonly restarted: (storeId: number) => void;
}

/**
 * Handles the exit of store processes. It restarts killed stores. For other exits, it prints the reason and whether a
 * majority remains.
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
    printRestart(error.storeId);
  }

  /**
   * Handles the exit of a store's process.
   * @returns an exit code if the cluster cannot continue
   */
  ended(storeId: number, { failure, code, signal }: StoreEnd): ExitCode | undefined {
    if (signal !== null) {
      print(`store ${storeId} was killed (${signal}). It restarts in ${RESTART_MS / 1000} s.`);
      this.environment.later(RESTART_MS, () => void this.restart(storeId));
      return undefined;
    }
    this.down.add(storeId);
    const result = this.complain(
      storeId,
      failure,
      `store ${storeId} has stopped: ${failure?.message ?? `exit code ${code}`}`,
    );
    const isLast = this.down.size === this.environment.cluster.addresses.size;
    if (isLast) printError('All stores have stopped.');
    if (isLast || failure?.name === 'NotImplemented') return result;
    printRestart(storeId);
    this.reportMajority();
    return undefined;
  }

  private reportMajority(): void {
    const all = this.environment.cluster.storeCount;
    const running = all - this.down.size;
    if (running * 2 <= all)
      print(
        `Only ${running} of ${all} stores ${running === 1 ? 'runs' : 'run'}. This is no majority: ` +
          'no request is answered. Press Ctrl-C to stop.',
      );
  }

  private async restart(storeId: number): Promise<void> {
    const { cluster, isStopping, restarted } = this.environment;
    // In the meantime, the store may have been replaced, or restarted by the user.
    if (!cluster.addresses.has(storeId) || cluster.hasProcess(storeId)) return;
    try {
      await cluster.startStore(storeId);
      restarted(storeId);
      print(`store ${storeId} restarted, process ${cluster.pid(storeId)}.`);
    } catch (error) {
      if (isStopping()) return;
      print((error as Error).message);
      printRestart(storeId);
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
    const isClear = failure === undefined || ['TypeKVError', 'SolutionError', 'ForbiddenCall'].includes(failure.name);
    printError(isClear ? message : message.replace(failure.message, failure.stack ?? failure.message));
    return EXIT.failed;
  }
}

function printRestart(storeId: number): void {
  printError(`When the cause is corrected, start it again: ${restartCommand(storeId)}`);
}
