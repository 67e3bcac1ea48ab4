/** The messages between a pool and its children. They are plain data, because they cross a process boundary. */
import type { BudgetOwner } from '#harness/workers/pool/cpu-budget';

export type ToChild<Task> =
  /** Starts a task. After `spinCpuSeconds` of CPU time without an event, the task counts as an endless loop. */
  | { readonly kind: 'task'; readonly task: Task; readonly spinCpuSeconds: number }
  /** Stop the running task as soon as possible. Its answer is not needed any more. */
  | { readonly kind: 'abandon' };

export type FromChild<Progress, Result> =
  | (CpuUse & { readonly kind: 'ready' })
  | { readonly kind: 'progress'; readonly progress: Progress }
  | (CpuUse & { readonly kind: 'done'; readonly result: Result })
  /** The code of TypeKV itself failed, not the solution. */
  | (CpuUse & { readonly kind: 'broken'; readonly message: string });

/** The CPU time that the process has used so far, all threads together. */
export interface CpuUse {
  readonly cpuMicroseconds: number;
}

/** The file descriptor to which a child's watchdog thread writes its reports, as lines of JSON. */
export const WATCHDOG_DESCRIPTOR = 4;

/** The `workerData` of a watchdog thread. */
export interface WatchdogSettings {
  /**
   * Two 32-bit integers. The first is incremented with every event. The second is the running task's spin limit in
   * milliseconds of CPU time, or 0 without a task.
   */
  readonly beats: SharedArrayBuffer;
  readonly blockedSeconds: number;
  readonly maxBytes: number;
  readonly maxHeapMegabytes?: number;
  readonly descriptor: number;
  readonly parent?: number;
}

export type WatchdogReport =
  /**
   * A heartbeat, about once per second during a task: the CPU time that the process has used so far, and its memory.
   */
  | {
      readonly kind: 'alive';
      readonly cpuMicroseconds: number;
      readonly residentBytes: number;
      /** Whether the task has had no event for so long that it may be in an endless loop. */
      readonly isSpinning?: boolean;
    }
  /**
   * The main thread is in an endless loop. The stack is empty if the thread cannot be paused, as in a built-in
   * function.
   */
  | Spin
  /** The main thread waits for something outside of the process. */
  | { readonly kind: 'blocked' }
  | { readonly kind: 'memory' }
  /** The main thread itself writes these two, before and after each call of the compiler. */
  | { readonly kind: 'compiling' }
  | { readonly kind: 'compiled' };

/** A position in the compiled code of a file. Lines and columns count from 1. */
export interface StackFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** A process has used too much CPU time without an event. */
export interface Spin {
  readonly kind: 'spinning';
  /** The stack at which the process was stopped, innermost frame first. Empty inside a built-in function. */
  readonly stack: readonly StackFrame[];
  /**
   * The stack of the innermost function that never returned, which contains the endless loop. Missing if it is unknown.
   */
  readonly endless?: readonly StackFrame[];
}

/** Why a child ended before its task did. */
export type Death =
  /** The child ran no event for `SPIN_CPU_SECONDS`. The report includes its stack. */
  | Spin
  | { readonly kind: 'blocked' }
  /** Only in a browser: the worker did not yield for `seconds`. No stack is available there. */
  | { readonly kind: 'silent'; readonly seconds: number }
  | { readonly kind: 'memory' }
  | { readonly kind: 'output' }
  /**
   * The child exceeded the CPU budget of the task, the test or the grade, or that budget was used up before the task
   * began.
   */
  | { readonly kind: 'cpu'; readonly budgetSeconds: number; readonly owner: 'task' | BudgetOwner }
  /** The child has not sent a heartbeat for a long time. */
  | { readonly kind: 'unresponsive' }
  /** The child sent a message that is invalid, or not allowed in its current state. */
  | { readonly kind: 'protocol'; readonly message: string }
  | { readonly kind: 'exit'; readonly code: number | null; readonly signal: string | null; readonly stderr: string }
  /**
   * The process was ended from outside, or never started. The task did not cause it. `how`: `SIGKILL`, or another
   * reason. `isFailedStart`: the process or one of its threads could not start.
   */
  | { readonly kind: 'killed'; readonly how: string; readonly isFailedStart?: true };

/** What to say about a process that could not start. */
export const LIKELY_LIMITS =
  'The likely cause is a limit of this machine: processes and threads (ulimit -u), address space (ulimit -v), ' +
  'open files (ulimit -n), memory or disk space. Close other programs, or ask the administrator to raise the limit.';

/** The limit of a child's total memory, including code and buffers. A child that exceeds it is stopped. */
export const MAX_RESIDENT_BYTES = 1_200_000_000;

/**
 * Code that uses this much CPU time without an event counts as an endless loop. CPU time does not depend on the
 * machine's load.
 */
export const SPIN_CPU_SECONDS = 10;

/**
 * A task counts as blocked on something outside the process after this long without an event and without using CPU
 * time.
 */
export const BLOCKED_SECONDS = 30;

/**
 * The maximum length of a watchdog report in characters. The longest real one, a stack of 50 frames, is far shorter.
 */
const MAX_WATCHDOG_LINE = 100_000;

/** Splits the chunks of a watchdog's output into lines, and parses them. */
export class WatchdogLines {
  private rest = '';

  /** Adds a chunk, and returns the reports that it completes. An invalid line yields `undefined`. */
  take(piece: string): (WatchdogReport | undefined)[] {
    const lines = (this.rest + piece).split('\n');
    this.rest = lines.pop()!;
    if (this.rest.length > MAX_WATCHDOG_LINE) lines.push(this.rest);
    return lines.map(readReport);
  }
}

function readReport(line: string): WatchdogReport | undefined {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (!isRecord(value)) return undefined;
  if (value.kind === 'alive')
    return [value.cpuMicroseconds, value.residentBytes].every(Number.isSafeInteger)
      ? (value as unknown as WatchdogReport)
      : undefined;
  if (value.kind === 'spinning')
    return isStack(value.stack) && isStack(value.endless ?? []) ? (value as unknown as WatchdogReport) : undefined;
  if (value.kind === 'compiling' || value.kind === 'compiled') return { kind: value.kind };
  return value.kind === 'memory' || value.kind === 'blocked' ? { kind: value.kind } : undefined;
}

function isStack(value: unknown): boolean {
  return Array.isArray(value) && value.every(isFrame);
}

function isFrame(value: unknown): value is StackFrame {
  if (!isRecord(value)) return false;
  return (
    typeof value.name === 'string' &&
    typeof value.file === 'string' &&
    Number.isInteger(value.line) &&
    Number.isInteger(value.column)
  );
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
