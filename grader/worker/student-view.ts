import { join, relative, sep } from 'node:path';

import type { EarlyAnswer } from '#harness/simulation/early-answers';
import type { RefusedCall } from '#harness/simulation/refused-calls';
import { type PrintedFrame, stackFramesIn } from '#harness/trace/stack-frame';
import { type Cause, unexpectedError } from '#harness/verdict/cause';
import type { Failure } from '#harness/verdict/verdict';
import { showPath } from '#harness/workers/loader/show-path';
import { withSlashes } from '#server/system/paths';

import { callInSource } from './call-in-source';
import { similarName } from './similar-name';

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

/** A call of the solution that explains a failure whose message has no line of the solution. */
interface Finding {
  readonly title: string;
  readonly frames: readonly string[];
  readonly cause: Cause | undefined;
}

/**
 * A failure as a student should see it: with the lines of the student's code, without the stack frames of TypeKV, and
 * with paths relative to the working directory. If the message is about an error of an interface and has no line of the
 * solution, the lines of the call that failed are added.
 */
export function studentView(original: Failure, options: StudentViewOptions): Failure {
  const { solution, refused = [], earlyAnswer, lastCalls = [] } = options;
  const failure = endlessLoop(original, lastCalls, solution) ?? original;
  const missing = ['missing export', 'missing function'].includes(failure.cause?.kind ?? '')
    ? failure.cause
    : undefined;
  const similar = missing && similarName(missing.name!, solution);
  const lines = failure.message.split('\n');
  const text = [...lines.filter((line) => !isFrame(line)), ...(similar === undefined ? [] : [similar])];
  const own = ownFrames(failure.message, solution);
  const found = own.length > 0 ? undefined : (missingAwait(earlyAnswer, solution) ?? callSite(text, refused, solution));
  const frames = found === undefined ? own.slice(0, FRAMES_MAX) : [found.title, ...found.frames];
  // Hide the frames of given code if a name is misspelled: the stack begins there, but the mistake is in the solution.
  const place = frames.length > 0 || similar !== undefined ? frames : placeInGivenCode(lines.filter(isFrame), options);
  const message = withShortPaths([...text, ...place].join('\n'), options);

  const isMisspelled = similar !== undefined && missing?.kind === 'missing function';
  const cause: Cause | undefined = isMisspelled
    ? { ...missing, kind: 'misspelled name' }
    : (failure.cause ?? found?.cause);
  // If the failure has a cause of its own, the call that was found can be about another mistake.
  const isOfCause = cause === found?.cause || (cause?.error !== undefined && cause.error === found?.cause?.error);
  const stack = found !== undefined && isOfCause ? stackFramesIn(found.frames.join('\n')) : (failure.stack ?? []);
  return { ...failure, message, cause, stack: ownStack(stack, solution) };
}

function ownStack(stack: readonly PrintedFrame[], solution: readonly string[]): PrintedFrame[] | undefined {
  const own = stack.filter(({ file }) =>
    solution.some((path) => withSlashes(file).startsWith(withSlashes(prefix(path)))),
  );
  return own.length === 0
    ? undefined
    : own.slice(0, FRAMES_MAX).map((frame) => ({ ...frame, file: showPath(frame.file) }));
}

function withShortPaths(message: string, { root, solution }: StudentViewOptions): string {
  return solution
    .reduce((all, path) => all.replaceAll(prefix(path), () => withSlashes(prefix(showPath(path)))), message)
    .replaceAll(root + sep, () => withSlashes(relativePrefix(root)))
    .replace(/^\s+at .*/gm, (frame) => withSlashes(frame));
}

function placeInGivenCode(frames: readonly string[], options: StudentViewOptions): string[] {
  if (frames.length === 0) return [];
  return [...frames.filter((frame) => !isInternal(frame, options.root)), ...nearestPlace(options)];
}

/**
 * Returns a hint for an error that TypeKV's own code threw, probably because the solution gave it a wrong value. The
 * hint names the test's last call to the solution or, if there is none, the last call that the solution made.
 */
function nearestPlace({ solution, lastCalls = [], lastCall }: StudentViewOptions): string[] {
  if (lastCall !== undefined)
    return [
      'This is not a line of the solution, which has returned or stored a wrong value. ' +
        `The last call before it: ${lastCall}`,
    ];
  const frames = lastCalls.map((stack) => ownFrames(stack, solution)).find((own) => own.length > 0);
  if (frames === undefined) return [];
  return [
    'This is not a line of the solution, which has returned or stored a wrong value. Its last call before it:',
    ...frames.slice(0, FRAMES_MAX),
  ];
}

/** If the last calls all come from one loop of the solution, this loop is the reason why the run does not end. */
function endlessLoop(failure: Failure, calls: readonly string[], solution: readonly string[]): Failure | undefined {
  const { message, cause } = failure;
  if (cause?.kind !== 'endless run' || calls.length === 0) return undefined;
  const frames = calls.map((stack) => ownFrames(stack, solution));
  const loops = frames.map((own) => loopsAround(own));
  const [loop, ...inner] = loops[0]!.filter((each) => loops.every((others) => others.includes(each)));
  if (loop === undefined) return undefined;
  // The last calls do not show whether an inner loop is the endless one, so mention it as a possible cause.
  const doubt = inner.length === 0 ? '' : ` The cause may be a loop that it calls, at ${inner.join(' or ')}.`;
  const lines = [
    `${message.split('\n', 1)[0]!} The loop that begins at ${loop} does not end.${doubt}`,
    ...(cause.name === undefined ? [] : [`  still waiting: ${cause.name}`]),
    'Its last call:',
    ...frames[0]!,
  ];
  const stack = stackFramesIn(calls[0]!);
  return { ...failure, message: lines.join('\n'), cause: { kind: 'endless loop', name: loop }, stack };
}

/** Returns the loops that enclose these frames, the outermost first. */
function loopsAround(frames: readonly string[]): string[] {
  return stackFramesIn(frames.toReversed().join('\n')).flatMap((frame) => {
    const line = callInSource(frame)?.loopLine;
    return line === undefined ? [] : [`${showPath(frame.file)}:${line}`];
  });
}

/**
 * Explains that a request was answered before its write completed. This is always a mistake, and the resulting failure
 * would not reveal it.
 */
function missingAwait(early: EarlyAnswer | undefined, solution: readonly string[]): Finding | undefined {
  const frames = ownFrames(early?.stack ?? '', solution);
  if (early === undefined || frames.length === 0) return undefined;
  const isFunction = /^\w+$/.test(early.request);
  const answered = `${early.request} ${isFunction ? 'returned' : 'was answered'} before its write had completed.`;
  const dropped = frames.find((line) => stackFramesIn(line).some((frame) => callInSource(frame)?.isDropped));
  if (dropped !== undefined)
    return { title: `${answered} Nothing awaits this call:`, frames: [dropped], cause: { kind: 'missing await' } };
  // The write may be right: a store that answers in a callback can be too early without any missing `await`.
  const causes = 'The answer is sent too early, or an await is missing.';
  const title = `${answered} ${causes} This call was still running:`;
  return { title, frames: frames.slice(0, FRAMES_MAX), cause: { kind: 'early answer' } };
}

/**
 * Finds the lines of the solution that made a failed interface call. It picks the call whose error is quoted in
 * `text`. If no error is quoted, it picks the run's last call, provided that this call failed and the solution hid
 * the error.
 */
function callSite(
  text: readonly string[],
  refused: readonly RefusedCall[],
  solution: readonly string[],
): Finding | undefined {
  const quoted = refused.find(({ error }) => quotes(text.join('\n'), error));
  const call = quoted ?? refused.find(({ isHidden }) => isHidden);
  const frames = ownFrames(call?.stack ?? '', solution);
  if (call === undefined || frames.length === 0) return undefined;
  const title = quoted === undefined ? `The last call to the engine failed: ${call.error}` : 'The call that failed:';
  return { title, frames: frames.slice(0, FRAMES_MAX), cause: unexpectedError(call.error) };
}

/**
 * Whether a message contains an error's text. The text may be escaped again, as in a printed object, or lack the
 * error's code, as in a stack.
 */
function quotes(message: string, error: string): boolean {
  const withoutCode = `TypeKVError: ${error.slice(error.indexOf(': ') + 2)}`;
  return [error, JSON.stringify(error).slice(1, -1), withoutCode].some((text) => message.includes(text));
}

function isFrame(line: string): boolean {
  return /^\s+at /.test(line);
}

/** The lines of a stack that are frames of the solution. */
function ownFrames(stack: string, solution: readonly string[]): string[] {
  return stack.split('\n').filter((line) => isFrame(line) && solution.some((path) => line.includes(prefix(path))));
}

/** How the paths in a place of the solution begin. The place is a folder, or the file of a helper. */
function prefix(path: string): string {
  return /\.ts$/i.test(path) ? path : path + sep;
}

function isInternal(line: string, root: string): boolean {
  const isGiven = ['harness', 'grader', 'kit'].some((folder) => line.includes(join(root, folder) + sep));
  return (
    isGiven ||
    line.includes(`${sep}node_modules${sep}`) ||
    line.includes('node:') ||
    // In a browser, TypeKV is one script with such an address.
    /[( ]blob:/.test(line) ||
    line.includes('(<anonymous>)') ||
    /at new Promise|at async Promise/.test(line)
  );
}

function relativePrefix(root: string): string {
  const path = relative(process.cwd(), root);
  return path === '' ? '' : path + sep;
}
