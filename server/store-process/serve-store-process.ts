import { guardOutput, outputWritten } from './process-output';
import { failureOf, type FromStore, type StoreProcessOptions, type ToStore } from './store-messages';
import { type Log, StoreLog } from './log/store-log';
import { type RunningStore, runStore, type ProcessCode } from './running-store';
import { workDone } from '#server/system/waiting';

/** How often a store reports its progress while it starts, in milliseconds. */
const PROGRESS_MS = 1_000;

/**
 * The main function of a store's process, which `StoreProcess` starts. The process runs until it is told to stop, the
 * process that started it is gone, or the store fails.
 *
 * @param load loads the store's code. If it throws, the store could not start
 */
export async function serveStoreProcess(options: StoreProcessOptions, load: () => ProcessCode): Promise<void> {
  // The supervisor may have ended before this code ran. Then no event follows.
  if (!process.connected) process.exit(0);
  process.once('disconnect', endAtOnce);
  guardOutput();
  if (options.log !== undefined) log = new StoreLog(options.log, { store: options.storeId });
  process.title = `typekv store ${options.storeId}`;
  // Ignore Ctrl-C, which the terminal sends to all processes. The supervisor handles it and stops this store.
  process.on('SIGINT', () => undefined);
  process.on('uncaughtException', fail);
  process.on('unhandledRejection', fail);
  const reports = setInterval(() => tell({ kind: 'starting', work: workDone() }), PROGRESS_MS);
  try {
    const store = await runStore(
      options,
      load(),
      {
        initialized,
        identified: (identity) => tell({ kind: 'identified', identity }),
        leads: (region) => tell({ kind: 'leads', region }),
        failed: fail,
      },
      log,
    );
    stopWhenTold(store);
    tell({ kind: 'started' });
  } catch (error) {
    fail(error);
  } finally {
    clearInterval(reports);
  }
}

/** Ends a store whose supervisor is gone. It needs no orderly stop, because every acknowledged write is on disk. */
function endAtOnce(): void {
  process.exit(0);
}

/** Tells the supervisor that the disk is initialized, and waits until it has recorded that. */
function initialized(): Promise<void> {
  return new Promise((resolve) => {
    process.once('message', ({ kind }: ToStore) => (kind === 'stop' ? exit(0) : resolve()));
    tell({ kind: 'initialized' });
  });
}

function stopWhenTold(store: RunningStore): void {
  let isStopping = false;
  const stop = (): void => {
    if (isStopping) return;
    isStopping = true;
    store.stop().then(() => exit(0), fail);
  };
  process.on('message', ({ kind }: ToStore) => {
    if (kind === 'stop') stop();
    else if (kind === 'inspect') void store.inspect().then((inspection) => tell({ kind: 'inspection', inspection }));
  });
  process.on('SIGTERM', stop);
}

let hasFailed = false;
let log: Log | undefined;

function fail(error: unknown): void {
  if (hasFailed) return;
  hasFailed = true;
  const { message, stack } = failureOf(error);
  log?.write('error', 'store failed', { reason: message, stack });
  if (process.connected)
    process.send!({ kind: 'failed', failure: failureOf(error) } satisfies FromStore, () => exit(1));
  else exit(1);
}

/** Waits for the output, because a line that the solution has printed often explains why the process ends. */
function exit(code: number): void {
  void outputWritten().then(() => process.exit(code));
}

function tell(message: FromStore): void {
  // Ignore send errors. If the supervisor is gone, the `disconnect` handler ends the process.
  if (process.connected) process.send!(message, () => undefined);
}
