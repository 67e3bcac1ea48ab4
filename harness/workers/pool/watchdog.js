'use strict';
/**
 * The watchdog thread of each child of the pool. It watches a counter that the main thread increments with every event.
 * If the main thread uses too much CPU time without an event, the watchdog pauses it through the inspector and reports
 * its stack. It also reports a blocked main thread and excessive memory use (V8 limits only the heap), and ends the
 * process if its parent is gone.
 *
 * The limit is CPU time instead of wall time, because on a busy machine a healthy process may wait long for a core.
 *
 * This file is plain JavaScript, so that the thread does not have to load a compiler.
 */
const { writeSync } = require('node:fs');
const inspector = require('node:inspector');
const { parentPort, workerData } = require('node:worker_threads');

const { parentIsGone } = require('../../../server/system/parent-is-gone.js');
const { wantsProcessor } = require('../../../server/system/wants-processor.js');

/** @import { StackFrame, WatchdogReport, WatchdogSettings } from './protocol' */

/** @type {WatchdogSettings} */
const { beats, blockedSeconds, maxHeapMegabytes, maxBytes, descriptor, parent = process.ppid } = workerData;
const counters = new Int32Array(beats);
const currentBeat = () => Atomics.load(counters, 0);
const spinLimitMicroseconds = () => Atomics.load(counters, 1) * 1000;

const SAMPLE_MS = 250;
const SAMPLES_PER_SIGN = 4;
/** After this much CPU time without an event, heartbeats warn of an endless loop. */
const SUSPECT_MICROSECONDS = 2_000_000;
const MEMORY_SAMPLE_MS = 50;
/** Without a task, the thread sleeps this long after each sample, so that an idle pool uses no processor time. */
const IDLE_SLEEP_MS = 2_000;
/** A heartbeat is due early if the memory of the process has grown by this factor since the last one. */
const GROWTH = 1.2;
/** The main thread counts as idle if it uses less CPU time than this between two samples, and wants no more. */
const IDLE_MICROSECONDS = 5_000;
/** The main thread counts as blocked after this many consecutive idle samples without an event. */
const BLOCKED_SAMPLES = (blockedSeconds * 1000) / SAMPLE_MS;

/** The maximum number of frames of a stack, innermost first. It is enough to see the position in the code. */
const MAX_FRAMES = 50;
/**
 * The maximum number of debugger steps to get from Node's internals to user code. Steps are needed because an endless
 * chain of microtasks is paused between two microtasks, inside Node.
 */
const MAX_STEPS = 20;
/**
 * How much CPU time the main thread may use before it must have paused; at most the task's spin limit. The wait needs a
 * limit because a built-in function, such as a search through 2^53 elements, cannot be paused.
 */
const PAUSE_WITHIN_MICROSECONDS = 5_000_000;
/** After the spin limit has passed, a function that does not return within this CPU time counts as endless. */
const RETURN_WITHIN_MICROSECONDS = 500_000;
/**
 * If more than this fraction of the heap is in use, the CPU time is blamed on the garbage collector, not on an endless
 * loop in the solution.
 */
const FULL_HEAP = 0.8;

/**
 * The watchdog is `inspecting` from the moment when the spin limit has passed, until it has found the endless loop.
 * @type {'watching' | 'inspecting' | 'reported'}
 */
let state = 'watching';
let lastBeat = currentBeat();
let cpuAtLastBeat = cpuMicroseconds();
let cpuAtLastSample = cpuAtLastBeat;
let idleSamples = 0;
let samples = 0;
let residentBefore = 0;
/** The CPU time until which the inspecting watchdog waits for the main thread to pause. */
let pauseUntil = 0;
/**
 * Creates the report to send if the main thread does not pause in time.
 * @type {() => WatchdogReport}
 */
let unpaused = () => (isResidentHeapFull() ? { kind: 'memory' } : { kind: 'spinning', stack: [] });

setInterval(() => {
  if (parentIsGone(parent)) process.kill(process.pid, 'SIGKILL');
  if (state === 'reported') return;
  const cpu = cpuMicroseconds();
  if (state === 'inspecting' && cpu > pauseUntil) return report(unpaused());
  if (samples++ % SAMPLES_PER_SIGN === 0) writeSign(process.memoryUsage.rss());
  // The checks below are skipped while a debugger is attached, because it may pause the main thread for any length of
  // time.
  const spinLimit = spinLimitMicroseconds();
  if (currentBeat() !== lastBeat || spinLimit === 0 || inspector.url() !== undefined) {
    lastBeat = currentBeat();
    cpuAtLastBeat = cpu;
    idleSamples = 0;
  } else {
    const isIdle = cpu - cpuAtLastSample < IDLE_MICROSECONDS && !wantsProcessor(process.pid);
    idleSamples = isIdle ? idleSamples + 1 : 0;
  }
  cpuAtLastSample = cpu;
  if (idleSamples >= BLOCKED_SAMPLES) return report({ kind: 'blocked' });
  if (state === 'watching' && spinLimit > 0 && cpu - cpuAtLastBeat >= spinLimit) reportStack();
  // The next task wakes the thread.
  if (state === 'watching' && spinLimit === 0) Atomics.wait(counters, 1, 0, IDLE_SLEEP_MS);
}, SAMPLE_MS);

// Report memory growth immediately: in a small container, the operating system may kill the process before the next
// heartbeat is due.
setInterval(() => {
  if (state === 'reported') return;
  const residentBytes = process.memoryUsage.rss();
  if (residentBytes > GROWTH * residentBefore) writeSign(residentBytes);
  if (residentBytes > maxBytes) report({ kind: 'memory' });
}, MEMORY_SAMPLE_MS);

parentPort?.postMessage('watching');

/** @param {number} residentBytes */
function writeSign(residentBytes) {
  residentBefore = residentBytes;
  const isSpinning = currentBeat() === lastBeat && cpuMicroseconds() - cpuAtLastBeat >= SUSPECT_MICROSECONDS;
  write({ kind: 'alive', isSpinning, cpuMicroseconds: cpuMicroseconds(), residentBytes });
}

function cpuMicroseconds() {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/** @param {WatchdogReport} line */
function write(line) {
  try {
    writeSync(descriptor, `${JSON.stringify(line)}\n`);
  } catch (error) {
    // The parent is gone (Windows reports EOF). Kill the process: an exception would end only this thread, and leave a
    // spinning main thread.
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code === 'EPIPE' || code === 'EOF') process.kill(process.pid, 'SIGKILL');
    throw error;
  }
}

/**
 * Reports why the process must end. One report is enough, because the parent then kills the process.
 * @param {WatchdogReport} death
 */
function report(death) {
  if (state === 'reported') return;
  state = 'reported';
  write(death);
}

/**
 * Pauses the main thread, and reports its stack. The innermost function may be a correct one that the endless loop
 * calls. So the watchdog steps out of one function after the other, until one does not return.
 *
 * The sampling timer keeps running, because nothing else keeps this thread alive until the inspector answers.
 */
function reportStack() {
  state = 'inspecting';
  const session = new inspector.Session();
  session.connectToMainThread();
  pauseUntil = cpuMicroseconds() + Math.min(PAUSE_WITHIN_MICROSECONDS, spinLimitMicroseconds());
  /** @type {Map<string, string>} */
  const urls = new Map();
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  let stepsInNode = 0;
  let stepsOut = 0;
  /** @type {StackFrame[]} The stack at the first pause. It is empty until then. */
  let first = [];
  const beat = currentBeat();
  session.on('Debugger.paused', ({ params }) => {
    const stack = params.callFrames.slice(0, MAX_FRAMES).map((frame) => frameOf({ ...frame, ...frame.location }));
    // A simulation event has run since the first pause, so the code was only slow, not in an endless loop. It has still
    // exceeded its CPU limit. Report that now, because a later report would be blamed on the next task.
    if (stepsOut > 0 && currentBeat() !== beat) return report({ kind: 'spinning', stack: first });
    if (stack.every(({ file }) => file.startsWith('node:')) && ++stepsInNode <= MAX_STEPS)
      return session.post('Debugger.stepInto');
    stepsInNode = 0;
    if (stepsOut > 0) return stepsOut === MAX_FRAMES ? reportAsyncLoop(stack, params.asyncStackTrace) : stepOut(stack);
    // If the heap is nearly full, the CPU time went to the garbage collector. Then report a lack of memory instead of
    // an endless loop.
    session.post('Runtime.getHeapUsage', (error, usage) => {
      if (!error && /** @type {{ usedSize: number }} */ (usage).usedSize > FULL_HEAP * heapLimitBytes())
        return report({ kind: 'memory' });
      first = stack;
      stepOut(stack);
    });
  });
  session.post('Debugger.enable');
  session.post('Debugger.setAsyncCallStackDepth', { maxDepth: MAX_FRAMES });
  session.post('Debugger.pause');

  /**
   * @param {inspector.Debugger.Location & { functionName: string, url: string }} frame
   * @returns {StackFrame}
   */
  function frameOf({ functionName, url, scriptId, lineNumber, columnNumber = 0 }) {
    return {
      name: functionName || '(anonymous)',
      file: url || urls.get(scriptId) || '?',
      line: lineNumber + 1,
      column: columnNumber + 1,
    };
  }

  /**
   * Reports an endless loop that contains an `await`. Such a loop leaves its function in every iteration, so stepping
   * out of functions never finds one that does not return. The async stack is used instead. It contains only the calls
   * that were made since the inspector was connected. Its outermost function has been running all that time, so it
   * contains the loop.
   * @param {StackFrame[]} stack
   * @param {inspector.Runtime.StackTrace | undefined} asyncStack
   */
  function reportAsyncLoop(stack, asyncStack) {
    const frames = [...stack];
    for (let caller = asyncStack; caller !== undefined; caller = caller.parent)
      frames.push(...caller.callFrames.map(frameOf));
    report({
      kind: 'spinning',
      stack: first,
      endless: frames.filter(({ file }) => !file.startsWith('node:')).slice(-1),
    });
  }

  /** @param {StackFrame[]} stack */
  function stepOut(stack) {
    stepsOut++;
    unpaused = () => ({ kind: 'spinning', stack: first, endless: stack });
    pauseUntil = cpuMicroseconds() + RETURN_WITHIN_MICROSECONDS;
    session.post('Debugger.stepOut');
  }
}

/** Estimates from the resident memory whether the heap is full. Used if the main thread does not answer. */
function isResidentHeapFull() {
  return process.memoryUsage.rss() > heapLimitBytes();
}

/** The limit that the parent has set for the main thread. */
function heapLimitBytes() {
  return maxHeapMegabytes === undefined ? Infinity : maxHeapMegabytes * 1024 * 1024;
}
