import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { decodeText } from '#kit/decode-text';
import { showPath } from '#harness/workers/loader/show-path';
import { originalLine, toJavaScript } from '#harness/workers/loader/javascript';
import {
  type Death,
  LIKELY_LIMITS,
  SPIN_CPU_SECONDS,
  type Spin,
  type StackFrame,
} from '#harness/workers/pool/protocol';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import type { Failure } from '#harness/verdict/verdict';

import { findLoop, parseCode } from './find-loop';
import { MAX_MEMORY_MEGABYTES } from '#grader/run/worker-limits';

const TOO_MUCH_MEMORY =
  `The solution used more than the ${MAX_MEMORY_MEGABYTES} MB of memory of a worker. ` +
  'A loop may collect data without end, or the code may hold far more data than a request needs.';
const TOO_MUCH_OUTPUT =
  'The solution wrote megabytes to the output of the process. Use console.log: ' +
  'its text goes into the trace, and costs no points.';

const SILENT = 'It is probably in an endless loop. The command line names the loop: npx typekv grade.';
const SILENT_SOON =
  'Another test did not pause for longer, so this test was stopped early. If you run only this test, it has more time.';

const BLOCKED =
  'The solution waited for something outside of the simulation. ' +
  'A store reaches its environment only through its interfaces.';

const KILLED =
  'The process of the test was ended from outside several times. So this test has no ' +
  'verdict. The operating system ends processes when the machine or the container has no memory left. ' +
  'Free some memory, or add --workers 1, and grade again.';

const NOT_STARTED = `The process of the test could not start, so this test has no verdict. ${LIKELY_LIMITS}`;

const OVER_BUDGET = {
  task: (seconds: number) => `Some seeds of the test used more CPU time than their budget of ${seconds} s.`,
  test: (seconds: number) => `The test used more CPU time than its budget of ${seconds} s.`,
  grade: (seconds: number) =>
    `The test was not run to its end: the tests used up the CPU time of the whole grade, ${seconds} s.`,
};

export interface DescribeDeathOptions {
  /** Whether a file belongs to the solution. */
  readonly isSolution: (file: string) => boolean;
  /** The limit on the CPU time that the task was allowed to use without a simulation event, in seconds. */
  readonly spinCpuSeconds: number;
}

/** The failure of a test whose worker process ended. */
export function describeDeath(death: Death, options: DescribeDeathOptions): Failure {
  switch (death.kind) {
    case 'spinning':
      return describeSpin(stackOfLoop(death, options.isSolution).map(withPath), options);
    case 'silent': {
      const known = options.spinCpuSeconds < SPIN_CPU_SECONDS ? `\n${SILENT_SOON}` : '';
      return {
        verdict: 'crash',
        property: 'spinning',
        message: `The solution did not pause for ${death.seconds} s. ${SILENT}${known}`,
        cause: { kind: 'endless loop' },
      };
    }
    case 'memory':
      return { verdict: 'crash', property: 'memory', message: TOO_MUCH_MEMORY };
    case 'output':
      return { verdict: 'crash', property: 'output', message: TOO_MUCH_OUTPUT };
    case 'blocked':
      return { verdict: 'crash', property: 'blocked', message: BLOCKED };
    case 'cpu':
      return { verdict: 'crash', property: 'cpu time', message: OVER_BUDGET[death.owner](death.budgetSeconds) };
    case 'unresponsive':
      return {
        verdict: 'crash',
        property: 'unresponsive',
        message: 'The process of the test stopped responding, and was ended.',
      };
    case 'protocol':
      return {
        verdict: 'crash',
        property: 'protocol',
        message: `The process of the test sent an invalid message: ${death.message}`,
      };
    case 'killed': {
      const what = death.isFailedStart === true ? NOT_STARTED : KILLED;
      return { verdict: 'unknown', property: 'internal error', message: `${what}\nThe last time: ${death.how}` };
    }
    case 'exit': {
      const how =
        death.signal === null
          ? `The solution ended its process with exit code ${death.code}`
          : `The process was ended by ${death.signal}`;
      const why = 'A store must not end its process: it throws, or rejects.';
      const message = `${how}. ${why}${death.stderr === '' ? '' : `\n${death.stderr.trim()}`}`;
      return { verdict: 'crash', property: 'exit', message };
    }
  }
}

/**
 * Returns the stack frames that show an endless loop. Correct functions that the loop calls are omitted, unless the
 * loop is in given code.
 */
export function stackOfLoop(
  { stack, endless = [] }: Spin,
  isSolution: (path: string) => boolean,
): readonly StackFrame[] {
  return endless.some(({ file }) => isSolution(pathOf(file))) ? endless : stack;
}

/** Converts a file URL, as the inspector reports it, to a path. */
export function pathOf(file: string): string {
  return file.startsWith('file:') ? fileURLToPath(file) : file;
}

function withPath(frame: StackFrame): StackFrame {
  return { ...frame, file: pathOf(frame.file) };
}

function describeSpin(stack: readonly StackFrame[], { isSolution, spinCpuSeconds }: DescribeDeathOptions): Failure {
  const own = stack.filter((frame) => isSolution(frame.file));
  const frames = own.map(printFrame);
  const what = `The solution used ${spinCpuSeconds} s of CPU time without a pause.`;
  if (stack.length === 0) {
    const message = `${what} It was inside of a built-in function.`;
    return { verdict: 'crash', property: 'spinning', message, cause: { kind: 'endless loop' } };
  }
  if (frames.length === 0) {
    const inside = stack.map((frame) => `${frame.name} (${frame.file}:${frame.line})`).join('\n    at ');
    return {
      verdict: 'unknown',
      property: 'internal error',
      message:
        `The test used ${SPIN_CPU_SECONDS} s of CPU time without an event, so it has no verdict. ` +
        `It was in code of TypeKV, which a loop of the solution may call.\nStack:\n    at ${inside}`,
      cause: { kind: 'endless loop' },
    };
  }
  const known = `\nAnother test used ${SPIN_CPU_SECONDS} s in the same function, so this test was stopped early.`;
  const loop = findOwnLoop(own);
  const where = loop === undefined ? '' : ` It was in the loop that begins at ${loop}, which is very slow or endless.`;
  const early = spinCpuSeconds < SPIN_CPU_SECONDS ? known : '';
  const message = `${what}${where} Stack:\n    at ${frames.join('\n    at ')}${early}`;
  const cause = { kind: 'endless loop' as const, ...(loop !== undefined && { name: loop }) };
  return {
    verdict: 'crash',
    property: 'spinning',
    message,
    cause,
    stack: own.flatMap((frame) => inSource(frame) ?? []),
  };
}

/**
 * The `file:line` of the loop in the innermost function that has a loop. The functions called from that loop are not
 * at fault, although they use the CPU time.
 */
function findOwnLoop(frames: readonly StackFrame[]): string | undefined {
  for (const frame of frames) {
    const code = codeOf(frame);
    const loop = findLoop(parseCode(code), { line: frame.line, column: frame.column - 1 });
    const line = loop && originalLine(code, loop.line, loop.column);
    if (line !== undefined) return `${showPath(frame.file)}:${line}`;
  }
  return undefined;
}

function printFrame(frame: StackFrame): string {
  const line = inSource(frame)?.line;
  return `${frame.name} (${showPath(frame.file)}${line === undefined ? '' : `:${line}`})`;
}

/** Maps the inspector's position in the compiled code to the source file. */
function inSource(frame: StackFrame): PrintedFrame | undefined {
  const line = originalLine(codeOf(frame), frame.line, frame.column - 1);
  const { name } = frame;
  return line === undefined ? undefined : { name, method: name.split('.').at(-1)!, file: showPath(frame.file), line };
}

function codeOf({ file }: StackFrame): string {
  return toJavaScript(file, decodeText(readFileSync(file)));
}
