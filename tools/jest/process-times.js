'use strict';
/** What Linux knows about the time of a process and its descendants. Other systems do not have these files. */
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
const secondsOfChildren = (pid) => secondsInStat(pid, 16) ?? 0;

/**
 * Notes the processor time of a process and of each descendant, and returns the sum of all that were ever noted.
 * @param {number} pid
 * @param {Map<number, number>} noted the seconds of each process, by its id
 */
function sampleTree(pid, noted) {
  noted.set(pid, secondsInStat(pid, 14) ?? noted.get(pid) ?? 0);
  for (const child of childrenOf(pid, pid)) sampleTree(child, noted);
  return noted.values().reduce((sum, each) => sum + each);
}

/**
 * The sum of a user time and the system time after it, unless the process has ended. See `proc_pid_stat(5)`.
 * @param {number} pid
 * @param {number} field the number of the user time's field
 */
function secondsInStat(pid, field) {
  const stat = read(`/proc/${pid}/stat`);
  if (stat === '') return undefined;
  // The second field is the program's name in parentheses, and can contain spaces.
  const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fromThird[field - 3]) + Number(fromThird[field - 2])) / TICKS_PER_SECOND;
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
    for (const child of childrenOf(pid, Number(id))) threadsBelow(child, threads);
  }
  return threads;
}

/** @type {(pid: number, thread: number) => number[]} */
const childrenOf = (pid, thread) => read(`/proc/${pid}/task/${thread}/children`).match(/\d+/g)?.map(Number) ?? [];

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

module.exports = { processorSeconds, sampleTree, secondsOfChildren, threadsBelow, unlessGone };
