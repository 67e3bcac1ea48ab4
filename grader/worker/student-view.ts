import { join, relative, sep } from 'node:path';

import type { EarlyAnswer } from '#harness/simulation/early-answers';
import type { RefusedCall } from '#harness/simulation/refused-calls';
import { FLOOD_SENTENCE } from '#harness/trace/traffic';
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

/**
 * A message as a student should see it: with the lines of the student's code, without the stack frames of TypeKV, and
 * with paths relative to the working directory. If the message is about an error of an interface and has no line of the
 * solution, the lines of the call that failed are added.
 */
export function studentView(message: string, options: StudentViewOptions): string {
  const { root, solution, refused = [], earlyAnswer, lastCalls = [] } = options;
  const lines = (endlessLoop(message, lastCalls, solution) ?? message).split('\n');
  const own = lines.filter((line) => isFrameOf(line, solution));
  const similar = similarName(message, solution);
  const text = [...lines.filter((line) => !isFrame(line)), ...(similar === undefined ? [] : [similar])];
  const frames =
    own.length > 0
      ? own.slice(0, FRAMES_MAX)
      : (missingAwait(earlyAnswer, solution) ?? callSite(text.join('\n'), refused, solution));
  // Hide the frames of given code if a name is misspelled: the stack begins there, but the mistake is in the solution.
  const given = similar === undefined ? lines.filter((line) => isFrame(line) && !isInternal(line, root)) : [];
  const isThrown = similar === undefined && lines.some(isFrame);
  const place = frames.length > 0 ? frames : [...given, ...(isThrown ? nearestPlace(options) : [])];
  const withShortPaths = solution.reduce(
    (all, path) => all.replaceAll(prefix(path), () => withSlashes(prefix(showPath(path)))),
    [...text, ...place].join('\n'),
  );
  return withShortPaths
    .replaceAll(root + sep, () => withSlashes(relativePrefix(root)))
    .replace(/^\s+at .*/gm, (frame) => withSlashes(frame));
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
  const frames = lastCalls
    .map((stack) => stack.split('\n').filter((line) => isFrameOf(line, solution)))
    .find((own) => own.length > 0);
  if (frames === undefined) return [];
  return [
    'This is not a line of the solution, which has returned or stored a wrong value. Its last call before it:',
    ...frames.slice(0, FRAMES_MAX),
  ];
}

/** If the last calls all come from one loop of the solution, this loop is the reason why the run does not end. */
function endlessLoop(message: string, calls: readonly string[], solution: readonly string[]): string | undefined {
  const [end = ''] = message.split('\n', 1);
  if (!end.startsWith('No end after ') || end.endsWith(FLOOD_SENTENCE) || calls.length === 0) return undefined;
  const frames = calls.map((stack) => stack.split('\n').filter((line) => isFrameOf(line, solution)));
  const loops = frames.map((own) => loopsAround(own));
  const [loop, ...inner] = loops[0]!.filter((each) => loops.every((others) => others.includes(each)));
  if (loop === undefined) return undefined;
  // The last calls do not show whether an inner loop is the endless one, so mention it as a possible cause.
  const doubt = inner.length === 0 ? '' : ` The cause may be a loop that it calls, at ${inner.join(' or ')}.`;
  const waiting = message.split('\n').filter((line) => line.startsWith('  still waiting: '));
  return [
    `${end} The loop that begins at ${loop} does not end.${doubt}`,
    ...waiting.slice(0, 1),
    'Its last call:',
    ...frames[0]!,
  ].join('\n');
}

/** Returns the loops that enclose these frames, the outermost first. */
function loopsAround(frames: readonly string[]): string[] {
  return frames.toReversed().flatMap((frame) => {
    const { file, loopLine } = callInSource(frame) ?? {};
    return loopLine === undefined ? [] : [`${showPath(file!)}:${loopLine}`];
  });
}

/**
 * Explains that a request was answered before its write completed. This is always a mistake, and the resulting failure
 * would not reveal it.
 */
function missingAwait(early: EarlyAnswer | undefined, solution: readonly string[]): string[] | undefined {
  const frames = early?.stack.split('\n').filter((line) => isFrameOf(line, solution)) ?? [];
  if (early === undefined || frames.length === 0) return undefined;
  const isFunction = /^\w+$/.test(early.request);
  const answered = `${early.request} ${isFunction ? 'returned' : 'was answered'} before its write had completed.`;
  const dropped = frames.find((frame) => callInSource(frame)?.isDropped === true);
  if (dropped !== undefined) return [`${answered} Nothing awaits this call:`, dropped];
  // The write may be right: a store that answers in a callback can be too early without any missing `await`.
  const causes = 'The answer is sent too early, or an await is missing.';
  return [`${answered} ${causes} This call was still running:`, ...frames.slice(0, FRAMES_MAX)];
}

/**
 * Finds the lines of the solution that made a failed interface call. It picks the call whose error is quoted in
 * `message`. If no error is quoted, it picks the run's last call, provided that this call failed and the solution hid
 * the error.
 */
function callSite(message: string, refused: readonly RefusedCall[], solution: readonly string[]): string[] {
  const quoted = refused.find(({ error }) => quotes(message, error));
  const call = quoted ?? refused.find(({ isHidden }) => isHidden);
  const frames = call?.stack.split('\n').filter((line) => isFrameOf(line, solution)) ?? [];
  if (call === undefined || frames.length === 0) return [];
  const title = quoted === undefined ? `The last call to the engine failed: ${call.error}` : 'The call that failed:';
  return [title, ...frames.slice(0, FRAMES_MAX)];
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

function isFrameOf(line: string, solution: readonly string[]): boolean {
  return isFrame(line) && solution.some((path) => line.includes(prefix(path)));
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
    line.includes('(<anonymous>)') ||
    /at new Promise|at async Promise/.test(line)
  );
}

function relativePrefix(root: string): string {
  const path = relative(process.cwd(), root);
  return path === '' ? '' : path + sep;
}
