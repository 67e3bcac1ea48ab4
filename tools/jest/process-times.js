'use strict';
/** What Linux knows about the time of this process and its descendants. Other systems do not have these files. */
const { readFileSync, readdirSync } = require('node:fs');

const TICKS_PER_SECOND = 100;

/** The processor time of this process, and of the descendants that have ended. */
function processorSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + secondsOfChildren(process.pid);
}

/**
 * The processor time of the children for whose end a process has waited.
 * @param {number} pid
 */
function secondsOfChildren(pid) {
  // The second field is the program's name in parentheses. Fields 16 and 17 are the times of the children.
  const fields = /\) (?:\S+ ){13}(\d+) (\d+)/.exec(read(`/proc/${pid}/stat`)) ?? [];
  return (Number(fields[1] ?? 0) + Number(fields[2] ?? 0)) / TICKS_PER_SECOND;
}

/** @typedef {{ pid: number, runningMs: number, queuedMs: number }} Thread `queuedMs` is its wait for a core. */

/**
 * The threads of a process and of its descendants, by their ids.
 * @param {number} pid
 * @param {Map<string, Thread>} threads
 */
function threadsBelow(pid, threads = new Map()) {
  for (const id of unlessGone(() => readdirSync(`/proc/${pid}/task`), [])) {
    const [runningNs = 0, queuedNs = 0] = read(`/proc/${pid}/task/${id}/schedstat`).split(' ').map(Number);
    threads.set(id, { pid, runningMs: runningNs / 1e6, queuedMs: queuedNs / 1e6 });
    for (const child of read(`/proc/${pid}/task/${id}/children`).match(/\d+/g) ?? [])
      threadsBelow(Number(child), threads);
  }
  return threads;
}

/** @param {string} file */
const read = (file) => unlessGone(() => readFileSync(file, 'utf8'), '');

/**
 * A process can end at any time.
 * @template Result
 * @param {() => Result} action
 * @param {Result} otherwise
 */
function unlessGone(action, otherwise) {
  try {
    return action();
  } catch {
    return otherwise;
  }
}

module.exports = { processorSeconds, secondsOfChildren, threadsBelow, unlessGone };
