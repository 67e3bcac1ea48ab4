'use strict';
/**
 * The thread that ends a process in which a test hangs. A timer of the main thread could not
 * interrupt a synchronous loop, an endless chain of microtasks, or a synchronous wait for another process.
 *
 * The timeout counts the time in which the test and its processes compute or sleep. It does not count the time in which
 * they wait for a core, so a busy machine fails no test. Only Linux reports that time.
 */
const { writeSync } = require('node:fs');
const inspector = require('node:inspector');
const { workerData } = require('node:worker_threads');

const { threadsBelow, unlessGone } = require('./process-times.js');

/** @type {import('./watchdog.js').Step} */
const step = workerData;

const SAMPLE_MS = 500;
/** How long to wait for the main thread to pause. A native function cannot be paused; the report then has no stack. */
const PAUSE_TIMEOUT_MS = 2_000;
const FRAMES_MAX = 10;

let watched = { number: 0, computingMs: 0, sleepingMs: 0 };
/** @type {ReturnType<typeof threadsBelow>} */
let threads = new Map();
const timer = setInterval(sample, SAMPLE_MS);

/** The time of a step counts from the first sample that finds it. */
function sample() {
  const before = threads;
  threads = threadsBelow(Atomics.load(step.root, 0));
  const [number, timeoutMs] = [Atomics.load(step.number, 0), step.timeoutMs[0] ?? 0];
  if (number !== watched.number || timeoutMs === 0) {
    watched = { number, computingMs: 0, sleepingMs: 0 };
    return;
  }
  /** @param {'runningMs' | 'queuedMs'} time */
  const growthOf = (time) =>
    threads.entries().reduce((sum, [id, now]) => sum + Math.max(0, now[time] - (before.get(id)?.[time] ?? 0)), 0);
  watched.computingMs += growthOf('runningMs');
  watched.sleepingMs += Math.max(0, SAMPLE_MS - growthOf('runningMs') - growthOf('queuedMs'));
  if (watched.computingMs + watched.sleepingMs > timeoutMs)
    end(
      `It ${watched.computingMs > watched.sleepingMs ? 'computed' : 'waited'} for most of its ${timeoutMs / 1000} s.`,
    );
}

/**
 * Kills the process and its descendants. The runner fails the file, and continues with a new process.
 * @param {string} reason
 */
function end(reason) {
  const [name] = Buffer.from(step.name).toString().split('\0');
  clearInterval(timer);
  inspectMainThread((frames) => {
    try {
      writeSync(2, ['', `A test hangs: ${name}`, `${reason} Its processes are killed.`, ...frames, ''].join('\n'));
    } finally {
      for (const { pid } of threads.values())
        if (pid !== process.pid && pid !== process.ppid) unlessGone(() => process.kill(pid, 'SIGKILL'), true);
      process.kill(process.pid, 'SIGKILL');
    }
  });
}

/**
 * Asks the main thread for its stack. The frames have no line numbers, because the inspector knows only those of the
 * compiled code.
 * @param {(frames: string[]) => void} report
 */
function inspectMainThread(report) {
  setTimeout(() => report([]), PAUSE_TIMEOUT_MS);
  const session = new inspector.Session();
  session.connectToMainThread();
  /** @type {Map<string, string>} */
  const files = new Map();
  session.on('Debugger.scriptParsed', ({ params }) => files.set(params.scriptId, params.url));
  session.on('Debugger.paused', ({ params }) => {
    const frames = params.callFrames.slice(0, FRAMES_MAX);
    report(
      frames.map(
        ({ functionName, location }) => `    at ${functionName || '(anonymous)'} (${files.get(location.scriptId)})`,
      ),
    );
  });
  session.post('Debugger.enable');
  session.post('Debugger.pause');
}
