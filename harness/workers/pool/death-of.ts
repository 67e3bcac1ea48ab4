import { type Exit, type System, THIS_SYSTEM } from '#server/system/system';
import { failedStart } from '#harness/workers/pool/pool-worker';
import type { Death } from '#harness/workers/pool/protocol';

/** Describes the exit of a process that the pool did not kill. */
export interface ProcessExit extends Exit {
  /** The end of the process's standard error output. */
  readonly stderr: string;
  /** Whether the process was running a task. If not, no solution code was running. */
  readonly ranTask: boolean;
  /** Whether the compiler was running. Then no solution code was running either. */
  readonly wasCompiling: boolean;
  /** The memory that the process used at its last heartbeat, and its limit. */
  readonly residentBytes: number;
  readonly maxBytes: number;
}

/**
 * The signals that a process gets for its own errors. All others come from another process or from the operating
 * system.
 */
const OWN_SIGNALS: readonly string[] = ['SIGABRT', 'SIGBUS', 'SIGFPE', 'SIGILL', 'SIGSEGV', 'SIGSYS', 'SIGTRAP'];

const OUT_OF_MEMORY = ['heap out of memory', 'Array buffer allocation failed'];

/** Matches if the compiler's last panic is about a thread. Any other panic may be due to the solution's text. */
const NO_THREAD = /failed to spawn thread(?![^]*panicked at)/;

/** Determines why a process has ended. If it was killed from outside, its task is not to blame. */
export function deathOf(exit: ProcessExit, system: System = THIS_SYSTEM): Death {
  const { code, stderr, ranTask, wasCompiling, residentBytes, maxBytes } = exit;
  const signal = system.signalOf(exit, stderr.trim() !== '');
  if (!ranTask)
    return failedStart(`${signal ?? `exit code ${code}`}, before the test began\n${withoutStacks(stderr)}`.trim());
  if (wasCompiling && signal === 'SIGABRT' && NO_THREAD.test(stderr))
    return failedStart('the compiler could not start its threads');
  if (OUT_OF_MEMORY.some((words) => stderr.includes(words))) return { kind: 'memory' };
  if (signal === null || OWN_SIGNALS.includes(signal)) return { kind: 'exit', code, signal, stderr };
  // In a small container, the operating system ends a process that takes too much memory before the pool does.
  return residentBytes > maxBytes ? { kind: 'memory' } : { kind: 'killed', how: signal };
}

/** Removes the stacks that Node prints for an abort or an uncaught error. */
export function withoutStacks(stderr: string): string {
  return stderr.replaceAll(/-+ Native stack trace[^]*|\n +at .*/g, '').trim();
}
