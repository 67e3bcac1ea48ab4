'use strict';
/**
 * The thread that ends a process in which a test hangs. A timer of the main thread could not
 * interrupt a synchronous loop, an endless chain of microtasks, or a synchronous wait for another process.
 *
 * The limit for loops is CPU time: on a busy machine, a test that waits for a core does not hang.
 */
const { writeSync } = require('node:fs');
const inspector = require('node:inspector');
const { workerData } = require('node:worker_threads');

/** @type {import('./watchdog.js').Step} */
const step = workerData;

const SAMPLE_MS = 250;
/** A process that uses less CPU time than this in a sample is waiting. */
const IDLE_CPU_MS = 5;
/** A test counts as hanging once its CPU time exceeds this fraction of its timeout. */
const CPU_SHARE = 1 / 3;
/** How long to wait for the main thread to pause. A native function cannot be paused; the report then has no stack. */
const PAUSE_TIMEOUT_MS = 2_000;
const FRAMES_MAX = 10;

/** @type {{ number: number, cpuAtStartMs: number, cpuAtSampleMs: number, idleMs: number } | undefined} */
let watched;
const timer = setInterval(sample, SAMPLE_MS);

/** The time of a step counts from the first sample that finds it. */
function sample() {
  const [number, cpuNowMs] = [Atomics.load(step.number, 0), cpuMs()];
  const [timeoutMs = 0] = step.timeoutMs;
  if (number !== watched?.number || timeoutMs === 0) {
    watched = { number, cpuAtStartMs: cpuNowMs, cpuAtSampleMs: cpuNowMs, idleMs: 0 };
    return;
  }
  if (cpuNowMs - watched.cpuAtSampleMs < IDLE_CPU_MS) watched.idleMs += SAMPLE_MS;
  watched.cpuAtSampleMs = cpuNowMs;
  if (cpuNowMs - watched.cpuAtStartMs > CPU_SHARE * timeoutMs)
    end(`It used more than ${Math.round((CPU_SHARE * timeoutMs) / 1000)} s of CPU time.`);
  else if (watched.idleMs > timeoutMs) end(`It waited for more than ${timeoutMs / 1000} s.`);
}

function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/**
 * Kills the process. The runner fails the file, and continues with a new process.
 * @param {string} reason
 */
function end(reason) {
  const [name] = Buffer.from(step.name).toString().split('\0');
  clearInterval(timer);
  inspectMainThread((title, frames) => {
    try {
      const heading = `A test hangs: ${title === undefined ? name : `${name} › ${title}`}`;
      writeSync(2, ['', heading, `${reason} Its process is killed.`, ...frames, ''].join('\n'));
    } finally {
      process.kill(process.pid, 'SIGKILL');
    }
  });
}

/**
 * Asks the main thread for its stack, and for the title of its test, which jest-light-runner tells no hook. The
 * frames have no line numbers, because the inspector knows only those of the compiled code.
 * @param {(title: string | undefined, frames: string[]) => void} report
 */
function inspectMainThread(report) {
  /** @type {string | undefined} */
  let title;
  setTimeout(() => report(title, []), PAUSE_TIMEOUT_MS);
  const session = new inspector.Session();
  session.connectToMainThread();
  /** @type {Map<string, string>} */
  const files = new Map();
  session.on('Debugger.scriptParsed', ({ params }) => files.set(params.scriptId, params.url));
  session.on('Debugger.paused', ({ params }) => {
    const frames = params.callFrames.slice(0, FRAMES_MAX);
    report(
      title,
      frames.map(
        ({ functionName, location }) => `    at ${functionName || '(anonymous)'} (${files.get(location.scriptId)})`,
      ),
    );
  });
  const expression = 'globalThis.expect?.getState().currentTestName';
  session.post('Runtime.evaluate', { expression }, (_, answer) => (title = answer?.result.value));
  session.post('Debugger.enable');
  session.post('Debugger.pause');
}
