/** The facts about a failure that programs read. No program reads them from the message, so it can be reworded. */
import type { PrintedFrame } from '#harness/trace/stack-frame';

/**
 * Some of the kinds need an explanation:
 *
 * - `missing function`: a call of something that is not a function, unless the export is known to be missing or the
 *   solution has misspelled the function's declaration;
 * - `programming error`: any other error that JavaScript throws by itself, such as a `TypeError`;
 * - `uncaught error`: a `TypeKVError` was thrown, and nothing caught it;
 * - `error not returned`: a request threw the error that the test expected in its response;
 * - `unexpected error`: a request or a call of the engine failed;
 * - `early answer`: a request was answered before its write had completed. It is a `missing await` if nothing uses the
 *   promise of the write;
 * - `endless loop`: a loop never waits, or was repeated until the run reached a limit. In the second case, it may be
 *   finite;
 * - `endless run`: the run reached a limit, and neither a loop nor messages are known to be the reason;
 * - `course rule`: the code breaks a rule of this course that other systems do not have. `name` is a `CourseRule`.
 */
export type CauseKind =
  | 'stub'
  | 'syntax error'
  | 'missing file'
  | 'missing export'
  | 'misspelled name'
  | 'missing function'
  | 'programming error'
  | 'uncaught error'
  | 'error not returned'
  | 'unexpected error'
  | 'malformed response'
  | 'early answer'
  | 'missing await'
  | 'open reader'
  | 'open iterator'
  | 'endless loop'
  | 'endless messages'
  | 'endless run'
  | 'course rule';

/** A common kind of mistake, which has its own title, hint or group of failures. */
export interface Cause {
  /** The kind of mistake. Later versions may add kinds. */
  readonly kind: CauseKind;
  /**
   * What the mistake is about: the name of a function, class or file, the code of an error, the wrong part of a
   * response, the `file:line` of a loop or a syntax error, or what an endless run waits for.
   */
  readonly name?: string;
  /** The folder of the part with the stub or the missing file, for example `lab1`. */
  readonly folder?: string;
  /** The error as text, if the mistake is an error: `Stopped: the engine is closed`. */
  readonly error?: string;
}

/** What the code that creates a failure knows about its origin. It is never part of a trace hash. */
export interface Diagnosis {
  readonly cause?: Cause | undefined;
  /** The error that was thrown, or the `error` field of a response, if the failure is about it: `TypeError: …`. */
  readonly error?: string | undefined;
  /** Where the error was thrown, or where the reader was opened, innermost first. */
  readonly stack?: readonly PrintedFrame[] | undefined;
  /**
   * Whether the failed check has seen harm, so that the grade calls the solution unsafe. There are three kinds:
   *
   * - data that were acknowledged are lost, changed or out of reach;
   * - a client was told a wrong outcome or a wrong value;
   * - an invariant that exists to prevent this is broken in the dangerous direction: a commit index is too high.
   *
   * These are no harm: the text, fields and order of errors, unless they tell whether a write took effect; garbage that
   * no reader sees; too much caution; a standstill. In doubt, omit it: a false accusation is worse than a missing one.
   */
  readonly unsafe?: boolean | undefined;
}

const THROWN_KINDS: readonly CauseKind[] = [
  'missing function',
  'programming error',
  'uncaught error',
  'unexpected error',
];

/** The innermost frame of the stack, if the failure is an error that came from there. */
export function throwingFrame({ cause, stack = [] }: Diagnosis): PrintedFrame | undefined {
  return cause === undefined || THROWN_KINDS.includes(cause.kind) ? stack[0] : undefined;
}

/** The `DescribeSubject` of a check that only harm can fail. See `Diagnosis.unsafe`. */
export function alwaysUnsafe(): Diagnosis {
  return { unsafe: true };
}

/** @param error the `error` field of a response, which begins with its code: `Stopped: …` */
export function unexpectedError(error: unknown): Cause | undefined {
  if (typeof error !== 'string') return { kind: 'malformed response', name: 'error' };
  const [text, name] = /^([A-Z]\w{0,100}): .{0,1000}/.exec(error) ?? [];
  return text === undefined ? undefined : { kind: 'unexpected error', name: name!, error: text };
}
