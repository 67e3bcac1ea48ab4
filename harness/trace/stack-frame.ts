/** Reads the lines of a stack. A path in them may have any character, and folders with any name. */
import { PART_FOLDERS } from '#kit/parts';

export interface PrintedFrame {
  /** The function's name with its class, as in `Storage.write`. Empty if it has no name. */
  readonly name: string;
  /** The name without its class. */
  readonly method: string;
  /** The path of the source file. */
  readonly file: string;
  /** The line, from 1. */
  readonly line: number;
  /** The column, from 1, if it is known. */
  readonly column?: number;
}

/** Only a frame with a name ends with a parenthesis. So a parenthesis in the path is never taken for its beginning. */
const NAMED = /^\s+at (?:async |new )?(?<name>.+?) \((?<file>.+?):(?<line>\d+)(?::(?<column>\d+))?\)$/;
const UNNAMED = /^\s+at (?:async )?(?<file>.+?):(?<line>\d+)(?::(?<column>\d+))?$/;

/** Parses a line such as `    at rawPut (C:\my kv (1)\labs\lab1\raw-api.ts:61:13)`. `undefined` for any other line. */
export function parseStackFrame(text: string): PrintedFrame | undefined {
  const { name = '', file, line, column } = (NAMED.exec(text) ?? UNNAMED.exec(text))?.groups ?? {};
  if (file === undefined) return undefined;
  const method = name.replace(/ \[as .*\]$/, '').replace(/^.*\./, '');
  return { name, method, file, line: Number(line), ...(column !== undefined && { column: Number(column) }) };
}

/** The frames in a stack or a message, innermost first. */
export function stackFramesIn(text: string): PrintedFrame[] {
  return text.split('\n').flatMap((line) => parseStackFrame(line) ?? []);
}

/** A frame of Firefox or Safari: `write@/labs/lab1/raw.ts:54:7`. A prefix such as `async*` says how it was called. */
const GECKO_FRAME = /^(?:[^@*]*\*)?(?<name>[^@]*)@(?<place>.+:\d+:\d+)$/;

/**
 * Converts the `stack` of an error to V8's format, which all our code reads and prints. Firefox and Safari write their
 * frames differently, and leave out the error's name and message.
 *
 * @param heading the first line, if the stack has none: `TypeError: key is undefined`
 */
export function standardStack(stack: string, heading: string): string {
  if (stack.includes('\n    at ')) return stack;
  const frames = stack.split('\n').flatMap((line) => {
    const { name = '', place } = GECKO_FRAME.exec(line)?.groups ?? {};
    if (place === undefined) return [];
    // Firefox names a function after those around it: `rawScan/visit`, or `rawScan/<` if it has no name of its own.
    const own = name.split('/').at(-1)!;
    return own === '' || own.endsWith('<') ? `    at ${place}` : `    at ${own} (${place})`;
  });
  return frames.length === 0 && stack !== '' ? stack : [heading, ...frames].join('\n');
}

/** Prints a frame as a stack does: `rawPut (labs/lab1/raw-api.ts:61:13)`. */
export function printFrame({ name, file, line, column }: PrintedFrame): string {
  const place = `${file}:${line}${column === undefined ? '' : `:${column}`}`;
  return name === '' ? place : `${name} (${place})`;
}

const GIVEN_FOLDERS = ['cluster', 'sql'];

/** Whether a file is given code. The innermost known folder decides, because a solution may be in `/cluster/home`. */
export function isGivenFile(file: string): boolean {
  const known = [...GIVEN_FOLDERS, 'labs', ...PART_FOLDERS];
  return GIVEN_FOLDERS.includes(file.split(/[\\/]/).findLast((name) => known.includes(name)) ?? '');
}
