import type { CodeSource, Frame, SourceLine } from '#harness/simulation/code-source';
import { describeThrown } from '#harness/simulation/failure-from';
import { milestones } from '#harness/simulation/milestones';
import { type PrintedFrame, stackFramesIn, standardStack } from '#harness/trace/stack-frame';
import type { LineFields } from '#harness/trace/vocabulary';

/** The maximum number of stack frames in the description of a caller. */
const NAMED_MAX = 2;

/** The folders of TypeKV whose stack frames are skipped. */
const OURS = ['harness', 'grader'];

/** The frames of the current stack, with `/` in their paths. */
export function currentStack(): PrintedFrame[] {
  milestones.stacks++;
  return stackFramesIn(describeThrown(new Error('to see the stack')).replaceAll('\\', '/'));
}

/**
 * Describes the code that called the currently running method of a simulated interface, such as the engine: `applyRead
 * (apply.ts:33), called by applyCommitted (apply.ts:20)`. Empty if the stack has no such frame.
 */
export function callerOfInterface(frames: readonly PrintedFrame[] = currentStack()): string {
  return callerFields(frames).by;
}

/** That description, and its first function alone. */
export function callerFields(frames: readonly PrintedFrame[] = currentStack()): { by: string; innermost?: string } {
  // The first frame is in this file, so it shows where TypeKV is.
  const root = frames[0]?.file.replace(/harness\/simulation\/caller\.ts$/, '');
  const named = frames
    .filter(({ file }) => file.endsWith('.ts') && !OURS.some((folder) => file.startsWith(`${root}${folder}/`)))
    .map(({ name, file, line }) => `${name || 'a function'} (${file.split('/').at(-1)}:${line})`);
  return { by: named.slice(0, NAMED_MAX).join(', called by '), innermost: named[0] };
}

/**
 * Remembers the result of `callerFields` for each stack of one run. Formatting a stack costs as much as dozens of
 * events, and a run that is stuck repeats the same few calls thousands of times.
 */
export class KnownCallers {
  private readonly byStack = new Map<string, ReturnType<typeof callerFields>>();

  current(): ReturnType<typeof callerFields> {
    const stack = currentPlaces();
    if (!this.byStack.has(stack)) this.byStack.set(stack, callerFields());
    return this.byStack.get(stack)!;
  }
}

/** Identifies the current stack by the places of its frames in the compiled code. */
function currentPlaces(): string {
  return currentFrames()
    .map((frame) => `${frame.getScriptNameOrSourceURL()}:${frame.getLineNumber()}:${frame.getColumnNumber()}`)
    .join('\n');
}

/**
 * The innermost line of the solution on the current stack, and its caller. Empty if the stack has no such line. Helpers
 * are skipped, unless the stack has no other line; then it is the line of the outermost helper.
 */
export function runningLine(code: Pick<CodeSource, 'locate'>): LineFields {
  if (code.locate === undefined) return {};
  let inner: SourceLine | undefined;
  let helper: SourceLine | undefined;
  for (const frame of currentFrames()) {
    const file = frame.getScriptNameOrSourceURL();
    const found = file ? code.locate(file, frame) : undefined;
    if (found === undefined) continue;
    if (inner === undefined && found.isInHelper === true) helper = found;
    else inner ??= found;
    if (inner !== undefined && (found.by !== inner.by || found.file !== inner.file))
      return { ...lineFields(inner), callerLine: `${found.file}:${found.line}`, callerBy: found.by };
  }
  return lineFields(inner ?? helper);
}

function lineFields(found: SourceLine | undefined): LineFields {
  return found === undefined ? {} : { line: `${found.file}:${found.line}`, by: found.by };
}

type FormatStack = (error: Error, frames: readonly Frame[]) => unknown;

/** V8 formats stacks with `Error.prepareStackTrace`. */
const formats = Error as unknown as { prepareStackTrace?: FormatStack };

let wantsFrames = false;

/**
 * Lets `runningLine` skip the formatting of stacks after `Error` is frozen. Call it before that. A browser has no
 * formatter to wrap, and its stacks are parsed as text.
 */
export function exposeFrames(): void {
  const format = formats.prepareStackTrace;
  if (format !== undefined)
    formats.prepareStackTrace = (error, frames) => (wantsFrames ? frames : format(error, frames));
}

/**
 * The frames of the current stack, innermost first, with the functions that await it. Unformatted frames are many times
 * faster than the text of a stack with source maps.
 */
function currentFrames(): readonly Frame[] {
  const format = formats.prepareStackTrace;
  const isFrozen = !Object.isExtensible(Error);
  if (!isFrozen) formats.prepareStackTrace = (_, frames) => frames;
  wantsFrames = true;
  try {
    const stack: unknown = new Error().stack;
    return Array.isArray(stack) ? (stack as Frame[]) : stackFramesIn(standardStack(String(stack), '')).map(asCallSite);
  } finally {
    wantsFrames = false;
    if (!isFrozen) formats.prepareStackTrace = format;
  }
}

function asCallSite({ file, line, column = 1 }: PrintedFrame): Frame {
  return { getScriptNameOrSourceURL: () => file, getLineNumber: () => line, getColumnNumber: () => column };
}
