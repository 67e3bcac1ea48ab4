import { join, relative, sep } from 'node:path';

import type { EarlyAnswer } from '#harness/simulation/early-answers';
import type { RefusedCall } from '#harness/simulation/refused-calls';
import { type PrintedFrame, stackFramesIn } from '#harness/trace/stack-frame';
import { type Cause, unexpectedError } from '#harness/verdict/cause';
import type { Failure } from '#harness/verdict/verdict';
import { showPath } from '#harness/workers/loader/show-path';
import { withSlashes } from '#server/system/paths';

import { callInSource, functionInSource } from './call-in-source';
import { misspelling } from './similar-name';

export interface StudentViewOptions {
  /** The folder of TypeKV. */
  readonly root: string;
  /** The folders of the solution's parts, and its helpers. See `withHelpers`. */
  readonly solution: readonly string[];
  /** The interface calls that failed, the last one first. */
  readonly refused?: readonly RefusedCall[];
  /** A request that was answered before its write had completed. */
  readonly earlyAnswer?: EarlyAnswer | undefined;
  /** The stacks of the last interface calls of a run that did not end, or crashed; the last one first. */
  readonly lastCalls?: readonly string[];
  /** A description of the test's last call to the solution, and of its result. See `lastCallOf`. */
  readonly lastCall?: string | undefined;
}

/** The maximum number of frames below a message. */
const FRAMES_MAX = 5;

/** A frame, with the line that V8 has printed for it. That line also says `async` and `new`. */
type Frame = PrintedFrame & { readonly printed: string };

/** Sentences that follow a message, and the frames that they introduce. */
interface Addition {
  readonly text: readonly string[];
  readonly frames: readonly Frame[];
}

/** A call of the solution that explains a failure whose message has no line of the solution. */
interface Finding extends Addition {
  readonly cause: Cause | undefined;
}

/**
 * A failure as a student should see it: with the lines of the student's code, without the stack frames of TypeKV, and
 * with paths relative to the working directory. If the failure is about an error of an interface and has no line of the
 * solution, the lines of the call that failed are added.
 */
export function studentView({ error, ...failure }: Failure, options: StudentViewOptions): Failure {
  const { solution } = options;
  const { text, frames } = readStack(failure.message);
  const show = (
    before: readonly string[],
    addition: Addition,
    cause = failure.cause,
    stack = failure.stack,
  ): Failure => ({
    ...failure,
    message: printMessage(before, addition, options),
    cause,
    stack: ownStack(stack ?? [], solution),
  });

  const loop = endlessLoop(text[0]!, failure.cause, options);
  if (loop !== undefined) return show([], loop, loop.cause, loop.frames);

  const own = ownFrames(frames, solution).slice(0, FRAMES_MAX);
  const misspelled = misspelledName(failure.cause, solution, frames);
  const before = [...text, ...(misspelled?.text ?? [])];
  const found = own.length > 0 ? undefined : (missingAwait(options) ?? failedCall(error, options));
  const cause = misspelled?.cause ?? failure.cause ?? found?.cause;
  if (found !== undefined) {
    // If the failure has a cause of its own, the call that was found can be about another mistake.
    const isOfCause = cause === found.cause || (cause?.error !== undefined && cause.error === found.cause?.error);
    return show(before, found, cause, isOfCause ? found.frames : failure.stack);
  }
  // Hide the frames of given code if a name is misspelled: the stack begins there, but the mistake is in the solution.
  if (own.length > 0 || frames.length === 0 || misspelled !== undefined)
    return show(before, { text: [], frames: own }, cause);
  const given = frames.filter(({ file }) => !isInternal(file, options.root)).map((frame) => printLine(frame, options));
  return show([...before, ...given], nearestPlace(options), cause);
}

/** Splits a stack of V8, or a message that contains one, into its frames and its other lines. */
function readStack(stack: string): Addition {
  const lines = stack.split('\n');
  return {
    text: lines.filter((line) => !/^\s+at /.test(line)),
    frames: lines.flatMap((printed) => stackFramesIn(printed).map((frame) => ({ ...frame, printed }))),
  };
}

function printMessage(before: readonly string[], { text, frames }: Addition, options: StudentViewOptions): string {
  const lines = [...before, ...text].map((line) => withShortPaths(line, options));
  return [...lines, ...frames.slice(0, FRAMES_MAX).map((frame) => printLine(frame, options))].join('\n');
}

function printLine({ printed }: Frame, options: StudentViewOptions): string {
  return withSlashes(withShortPaths(printed, options));
}

function withShortPaths(text: string, { root, solution }: StudentViewOptions): string {
  return solution
    .reduce((all, path) => all.replaceAll(prefix(path), () => withSlashes(prefix(showPath(path)))), text)
    .replaceAll(root + sep, () => withSlashes(relativePrefix(root)));
}

function ownFrames<Each extends PrintedFrame>(frames: readonly Each[], solution: readonly string[]): Each[] {
  return frames.filter(({ file }) => solution.some((path) => withSlashes(file).startsWith(withSlashes(prefix(path)))));
}

/** The frames of the solution in the stack of a call of an interface. */
function callers(stack: string, solution: readonly string[]): Frame[] {
  return ownFrames(readStack(stack).frames, solution);
}

function ownStack(
  stack: readonly (PrintedFrame & Partial<Frame>)[],
  solution: readonly string[],
): PrintedFrame[] | undefined {
  const own = ownFrames(stack, solution).slice(0, FRAMES_MAX);
  return own.length === 0
    ? undefined
    : own.map(({ printed: _, ...frame }) => ({
        ...frame,
        // A stack may name a callback after the function that got it, such as `flatMap`.
        method: functionInSource(frame)?.name || frame.method,
        file: showPath(frame.file),
      }));
}

/** Suggests a name of the solution that resembles a missing one. */
function misspelledName(
  cause: Cause | undefined,
  solution: readonly string[],
  frames: readonly Frame[],
): Omit<Finding, 'frames'> | undefined {
  if (cause?.kind !== 'missing export' && cause?.kind !== 'missing function') return undefined;
  const found = misspelling(cause.name!, solution, { isOwnCall: ownFrames(frames.slice(0, 1), solution).length > 0 });
  if (found === undefined) return undefined;
  // A wrong call keeps its cause, so that its line is marked.
  const isDeclaration = cause.kind === 'missing function' && found.of === 'declaration';
  return { text: [found.advice], cause: isDeclaration ? { ...cause, kind: 'misspelled name' } : cause };
}

/**
 * Returns a hint for an error that TypeKV's own code threw, probably because the solution gave it a wrong value. The
 * hint names the test's last call to the solution or, if there is none, the last call that the solution made.
 */
function nearestPlace({ solution, lastCalls = [], lastCall }: StudentViewOptions): Addition {
  const hint = 'This is not a line of the solution, which has returned or stored a wrong value.';
  if (lastCall !== undefined) return { text: [`${hint} The last call before it: ${lastCall}`], frames: [] };
  const frames = lastCalls.map((stack) => callers(stack, solution)).find((own) => own.length > 0) ?? [];
  return { text: frames.length === 0 ? [] : [`${hint} Its last call before it:`], frames };
}

/**
 * If the last calls all come from one loop of the solution, this loop is the reason why the run reached its limit. The
 * loop need not be endless, so the text only says that it was repeated.
 * @param headline the first line of the failure's message
 */
function endlessLoop(
  headline: string,
  cause: Cause | undefined,
  { solution, lastCalls = [] }: StudentViewOptions,
): Finding | undefined {
  if (cause?.kind !== 'endless run' || lastCalls.length === 0) return undefined;
  const calls = lastCalls.map((stack) => callers(stack, solution));
  const loops = calls.map(loopsAround);
  const [loop, ...inner] = loops[0]!.filter((each) => loops.every((others) => others.includes(each)));
  if (loop === undefined) return undefined;
  // The last calls do not show whether an inner loop does the work, so mention it as a possible cause.
  const doubt = inner.length === 0 ? '' : ` The cause may be a loop that it calls, at ${inner.join(' or ')}.`;
  const name = functionInSource(calls[0]!.findLast((frame) => loopsAround([frame])[0] === loop)!)!.name;
  const text = [
    `${headline} It repeated the loop that begins at ${loop}${name === '' ? '' : `, in ${name}`}.${doubt}`,
    ...(cause.name === undefined ? [] : [`  still waiting: ${cause.name}`]),
    'Its last call:',
  ];
  return { text, frames: calls[0]!, cause: { kind: 'endless loop', name: loop } };
}

/** Returns the loops that enclose these frames, the outermost first. */
function loopsAround(frames: readonly PrintedFrame[]): string[] {
  return frames.toReversed().flatMap((frame) => {
    const line = functionInSource(frame)?.loopLine;
    return line === undefined ? [] : [`${showPath(frame.file)}:${line}`];
  });
}

/**
 * Explains that a request was answered before its write completed. This is always a mistake, and the resulting failure
 * would not reveal it.
 */
function missingAwait({ earlyAnswer: early, solution }: StudentViewOptions): Finding | undefined {
  const frames = callers(early?.stack ?? '', solution);
  if (early === undefined || frames.length === 0) return undefined;
  const answered = `${early.request} ${early.isFunction ? 'returned' : 'was answered'} before its write had completed.`;
  const dropped = frames.find((frame) => callInSource(frame)?.isDropped);
  if (dropped !== undefined)
    return { text: [`${answered} Nothing awaits this call:`], frames: [dropped], cause: { kind: 'missing await' } };
  // The write may be right: a store that answers in a callback can be too early without any missing `await`.
  const causes = 'The answer is sent too early, or an await is missing.';
  return { text: [`${answered} ${causes} This call was still running:`], frames, cause: { kind: 'early answer' } };
}

/**
 * Finds the lines of the solution that made a failed interface call. It picks the call whose error the solution has
 * thrown or returned. Otherwise it picks the run's last call, provided that this call failed and the solution hid the
 * error.
 *
 * @param error see `Diagnosis.error`
 */
function failedCall(error: string | undefined, { refused = [], solution }: StudentViewOptions): Finding | undefined {
  const alike = refused.filter(({ message }) => error?.includes(message));
  const places = new Set(alike.map(({ stack }) => callers(stack, solution)[0]?.printed));
  // Only the text of the error is known. If earlier requests got it at several lines, it can come from any of them.
  if (alike[0]?.isOld === true && places.size > 1) return undefined;
  const passedOn = alike[0];
  const call = passedOn ?? refused.find(({ isHidden }) => isHidden);
  const frames = callers(call?.stack ?? '', solution);
  if (call === undefined || frames.length === 0) return undefined;
  const title = passedOn === undefined ? `The last call to the engine failed: ${call.error}` : 'The call that failed:';
  return { text: [title], frames, cause: unexpectedError(call.error) };
}

/** How the paths in a place of the solution begin. The place is a folder, or the file of a helper. */
function prefix(path: string): string {
  return /\.ts$/i.test(path) ? path : path + sep;
}

function isInternal(file: string, root: string): boolean {
  const isGiven = ['harness', 'grader', 'kit'].some((folder) => file.includes(join(root, folder) + sep));
  // In a browser, TypeKV is one script with the address `blob:…`.
  return isGiven || file.includes(`${sep}node_modules${sep}`) || /^(?:node|blob):/.test(file);
}

function relativePrefix(root: string): string {
  const path = relative(process.cwd(), root);
  return path === '' ? '' : path + sep;
}
