import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { url as debuggerUrl } from 'node:inspector';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

import { watchCompiler } from '#harness/typescript/load-compiler';
import { checkMemoryLimits, checkOpenFiles } from '#harness/workers/pool/machine-limits';
import {
  BLOCKED_SECONDS,
  type FromChild,
  MAX_RESIDENT_BYTES,
  type ToChild,
  WATCHDOG_DESCRIPTOR,
  type WatchdogReport,
  type WatchdogSettings,
} from '#harness/workers/pool/protocol';

export interface TaskControl<Progress> {
  /**
   * Counters that are shared with the watchdog thread. Element 0 is incremented with every simulation event, which
   * shows that the task is making progress.
   */
  readonly beats: Record<number, number>;
  /** True if the answer is no longer needed. */
  abandoned(): boolean;
  report(progress: Progress): void;
}

/**
 * Runs in a child of the pool: executes tasks one at a time until the parent exits.
 * @param onAbandon is called when the answer of the running task is no longer needed
 */
export function serveTasks<Task, Progress, Result>(
  run: (task: Task, control: TaskControl<Progress>) => Promise<Result>,
  onAbandon: () => void = () => undefined,
): void {
  const beats = new Int32Array(new SharedArrayBuffer(8));
  writeAtOnce(process.stdout);
  writeAtOnce(process.stderr);
  let abandoned = false;
  const send = (message: FromChild<Progress, Result>): void => void process.send!(message);

  const serve = async (task: Task, spinCpuSeconds: number): Promise<void> => {
    abandoned = false;
    // Set the CPU time after which the watchdog reports an endless loop. Disable this limit under a debugger, which may
    // pause the process for any length of time.
    beats[1] = debuggerUrl() === undefined ? spinCpuSeconds * 1000 : 0;
    Atomics.notify(beats, 1);
    try {
      const result = await run(task, {
        beats,
        abandoned: () => abandoned,
        report: (progress) => send({ kind: 'progress', progress }),
      });
      send({ kind: 'done', result, cpuMicroseconds: cpuMicroseconds() });
    } catch (error) {
      const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
      send({ kind: 'broken', message, cpuMicroseconds: cpuMicroseconds() });
    } finally {
      beats[1] = 0;
    }
  };

  process.on('message', (message: ToChild<Task>) => {
    if (message.kind === 'task') return void serve(message.task, message.spinCpuSeconds);
    abandoned = true;
    onAbandon();
  });
  process.on('disconnect', () => process.exit(0));
  // The parent handles interrupts from the terminal.
  process.on('SIGINT', () => undefined);
  prepare(beats.buffer).then(
    () => send({ kind: 'ready', cpuMicroseconds: cpuMicroseconds() }),
    (error: unknown) => {
      process.stderr.write(String(error));
      process.exit(1);
    },
  );
}

/** Does everything that a limit of the machine can prevent, so that no task is blamed for it. */
async function prepare(beats: SharedArrayBuffer): Promise<void> {
  await startWatchdog(beats);
  checkMemoryLimits(heapLimitMegabytes() ?? 0);
  checkOpenFiles();
  // The compiler starts its threads only when a file needs them, so the parent must know when it runs.
  watchCompiler((isRunning) => {
    const report: WatchdogReport = { kind: isRunning ? 'compiling' : 'compiled' };
    writeSync(WATCHDOG_DESCRIPTOR, `${JSON.stringify(report)}\n`);
  });
}

function cpuMicroseconds(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/**
 * Makes writes to the stream synchronous. Otherwise a flood of output would be buffered until the memory is exhausted.
 */
function writeAtOnce(stream: NodeJS.WriteStream): void {
  (stream as { _handle?: { setBlocking?(on: boolean): void } })._handle?.setBlocking?.(true);
}

async function startWatchdog(beats: SharedArrayBuffer): Promise<void> {
  const workerData: WatchdogSettings = {
    beats,
    blockedSeconds: BLOCKED_SECONDS,
    maxBytes: MAX_RESIDENT_BYTES,
    maxHeapMegabytes: heapLimitMegabytes(),
    descriptor: WATCHDOG_DESCRIPTOR,
    parent: parentId(),
  };
  // By default, each thread reserves up to 512 MB of address space for its code.
  const resourceLimits = { codeRangeSizeMb: 16 };
  // Start the thread without this process's flags, so that it does not load the compiler.
  const watchdog = new Worker(join(__dirname, 'watchdog.js'), { workerData, execArgv: [], resourceLimits });
  await once(watchdog, 'message');
  watchdog.unref();
}

/**
 * The id of the parent process. The parent passes it explicitly, because it may exit before this process can look it
 * up.
 */
function parentId(): number | undefined {
  const [, , id] = process.argv;
  return id === undefined ? undefined : Number(id);
}

/** The limit that the parent has set for this process; `undefined` if there is none. */
function heapLimitMegabytes(): number | undefined {
  const [, megabytes] =
    process.execArgv.map((flag) => /^--max-old-space-size=(\d+)$/.exec(flag)).find((match) => match !== null) ?? [];
  return megabytes === undefined ? undefined : Number(megabytes);
}
