'use strict';
/**
 * A thread in every child of the pool. It watches a counter that the main thread raises with every event. When the main
 * thread uses CPU time for too long without an event, the watchdog pauses it through the inspector, takes its stack,
 * and reports it. It also reports a main thread that waits for something outside, a process that takes too much memory
 * (what V8 limits is only a part of it), and ends a process whose parent is gone.
 *
 * CPU time and not the clock: on a busy machine, a process that waits for a core has not spun.
 *
 * Plain JavaScript, so that the thread does not have to load a compiler.
 */
const { writeSync } = require('node:fs');
const inspector = require('node:inspector');
const { workerData } = require('node:worker_threads');

const { parentIsGone } = require('../../../server/system/parent-is-gone.js');

/**
 * @type {{ beats: SharedArrayBuffer, blockedSeconds: number, maxHeapMegabytes?: number, maxBytes: number, descriptor:
 *   number, parent?: number }}
 */
const { beats, blockedSeconds, maxHeapMegabytes, maxBytes, descriptor } = workerData;
/**
 * [0]: raised with every event; [1]: while a task runs, the seconds of CPU time after which it is taken to spin;
 * otherwise 0.
 */
const counters = new Int32Array(beats);

const SAMPLE_MS = 250;
const SAMPLES_PER_SIGN = 4;
const MEMORY_SAMPLE_MS = 50;
/** A heartbeat is due early if the memory of the process has grown by this factor since the last one. */
const GROWTH = 1.2;
/** A main thread that uses less CPU time than this in a sample does nothing. */
const IDLE_MICROSECONDS = 5_000;
/** So many samples in a row without an event and without CPU time, while this thread gets its samples. */
const BLOCKED_SAMPLES = (blockedSeconds * 1000) / SAMPLE_MS;

/** The maximum number of frames of a stack, innermost first. It is enough to see the position in the code. */
const MAX_FRAMES = 50;
/** Steps from inside of Node to the code that it runs: an endless chain of microtasks pauses between two of them. */
const MAX_STEPS = 20;
/**
 * CPU time, but no more than the limit of the task. A built-in function, such as a search through 2^53 elements, cannot
 * be paused.
 */
const PAUSE_WITHIN_MICROSECONDS = 5_000_000;
/**
 * CPU time. A function that does not return within this time, after the limit has passed already, is taken to be
 * endless.
 */
const RETURN_WITHIN_MICROSECONDS = 500_000;
/** More of the heap than this in use, and the collector is what spins. */
const FULL_HEAP = 0.8;

const parent = workerData.parent ?? process.ppid;
let lastBeat = counters[0];
let cpuAtLastBeat = cpuMicroseconds();
let cpuAtLastSample = cpuAtLastBeat;
let idleSamples = 0;
let samples = 0;
let residentBefore = 0;
let reported = false;
/** The CPU time until which the watchdog waits for the main thread to pause. */
let pauseUntil = Infinity;
/** The report if it does not pause by then. */
let unpaused = () => (isResidentHeapFull() ? { kind: 'memory' } : { kind: 'spinning', stack: [] });

const timer = setInterval(() => {
  if (parentIsGone(parent)) process.kill(process.pid, 'SIGKILL');
  if (reported) return;
  const cpu = cpuMicroseconds();
  if (cpu > pauseUntil) return report(unpaused());
  if (samples++ % SAMPLES_PER_SIGN === 0) writeSign(process.memoryUsage.rss());
  // A debugger may pause the main thread for any time.
  const spinCpuSeconds = counters[1];
  if (counters[0] !== lastBeat || spinCpuSeconds === 0 || inspector.url() !== undefined) {
    lastBeat = counters[0];
    cpuAtLastBeat = cpu;
    idleSamples = 0;
  } else {
    idleSamples = cpu - cpuAtLastSample < IDLE_MICROSECONDS ? idleSamples + 1 : 0;
  }
  cpuAtLastSample = cpu;
  if (idleSamples >= BLOCKED_SAMPLES) return report({ kind: 'blocked' });
  if (spinCpuSeconds > 0 && cpu - cpuAtLastBeat >= spinCpuSeconds * 1e6) reportStack();
}, SAMPLE_MS);

// A process that grows reports it immediately: in a small container, the operating system may end it before the next
// heartbeat is due.
setInterval(() => {
  if (reported) return;
  const residentBytes = process.memoryUsage.rss();
  if (residentBytes > GROWTH * residentBefore) writeSign(residentBytes);
  if (residentBytes > maxBytes) report({ kind: 'memory' });
}, MEMORY_SAMPLE_MS);

function writeSign(residentBytes) {
  residentBefore = residentBytes;
  write({ kind: 'alive', cpuMicroseconds: cpuMicroseconds(), residentBytes });
}

function cpuMicroseconds() {
  const { user, system } = process.cpuUsage();
  return user + system;
}

function write(line) {
  try {
    writeSync(descriptor, `${JSON.stringify(line)}\n`);
  } catch (error) {
    // The parent is gone; Windows says EOF. An exception would end only this thread, and a main thread that spins would
    // stay.
    if (error.code === 'EPIPE' || error.code === 'EOF') process.kill(process.pid, 'SIGKILL');
    throw error;
  }
}

/** Once: the parent kills this process then. */
function report(death) {
  if (reported) return;
  reported = true;
  write(death);
}

/**
 * Pauses the main thread, and takes its stack. The innermost function may be a correct one that the endless loop calls.
 * So the thread then steps out of one function after the other, until one does not return.
 *
 * The timer stays meanwhile: without it nothing would keep this thread alive until the answer comes.
 */
function reportStack() {
  cpuAtLastBeat = Infinity;
  const session = new inspector.Session();
  session.connectToMainThread();
  pauseUntil = cpuMicroseconds() + Math.min(PAUSE_WITHIN_MICROSECONDS, counters[1] * 1e6);
  const urls = new Map();
  session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
  let stepsInNode = 0;
  let stepsOut = 0;
  let first;
  const beat = counters[0];
  session.on('Debugger.paused', ({ params }) => {
    const stack = params.callFrames.slice(0, MAX_FRAMES).map((frame) => frameOf({ ...frame, ...frame.location }));
    // The code was slow, not endless. It must not finish its task: the report would count for the next one.
    if (first !== undefined && counters[0] !== beat) return report({ kind: 'spinning', stack: first });
    if (stack.every(({ file }) => file.startsWith('node:')) && ++stepsInNode <= MAX_STEPS)
      return session.post('Debugger.stepInto');
    stepsInNode = 0;
    if (first !== undefined)
      return stepsOut === MAX_FRAMES ? reportAsyncLoop(stack, params.asyncStackTrace) : stepOut(stack);
    // A heap that is nearly full makes the collector run again and again: the cause is the memory.
    session.post('Runtime.getHeapUsage', (error, usage) => {
      if (!error && usage.usedSize > FULL_HEAP * heapLimitBytes()) return report({ kind: 'memory' });
      first = stack;
      stepOut(stack);
    });
  });
  session.post('Debugger.enable');
  session.post('Debugger.setAsyncCallStackDepth', { maxDepth: MAX_FRAMES });
  session.post('Debugger.pause');

  function frameOf({ functionName, url, scriptId, lineNumber, columnNumber = 0 }) {
    return {
      name: functionName || '(anonymous)',
      file: url || urls.get(scriptId) || '?',
      line: lineNumber + 1,
      column: columnNumber + 1,
    };
  }

  /**
   * A loop that awaits leaves its function in every round, so stepping out never ends. The inspector knows only the
   * calls since it was connected. So the outermost function that it knows has run all the time.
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

  function stepOut(stack) {
    stepsOut++;
    unpaused = () => ({ kind: 'spinning', stack: first, endless: stack });
    pauseUntil = cpuMicroseconds() + RETURN_WITHIN_MICROSECONDS;
    session.post('Debugger.stepOut');
  }
}

/** For a thread that does not answer: the heap is a part of what the process holds. */
function isResidentHeapFull() {
  return process.memoryUsage.rss() > heapLimitBytes();
}

/** The limit that the parent has set for the main thread. */
function heapLimitBytes() {
  return maxHeapMegabytes === undefined ? Infinity : maxHeapMegabytes * 1024 * 1024;
}
