'use strict';
/**
 * Tables of test files. The columns are the processor time and the wall time in seconds, the result, and the path.
 * `.ci/run` names the table of its run in the variable `TEST_TIMES`. `times.tsv` is that of an earlier run.
 */
const { appendFileSync, existsSync, readFileSync } = require('node:fs');
const { relative } = require('node:path');

const { ROOT } = require('./common-settings.js');
const { processorSeconds, secondsOfChildren } = require('./process-times.js');

const THIS_RUN = process.env.TEST_TIMES;

/**
 * Adds the file to the table of this run, and returns the function that adds its result. If the process dies, the
 * result remains `begun`.
 * @param {string} file
 * @returns {(result: 'passed' | 'failed' | 'ran') => void}
 */
function startTiming(file) {
  if (THIS_RUN === undefined) return () => {};
  // The parent has adopted the orphans of this process. See runner.js.
  const read = () => [processorSeconds() + secondsOfChildren(process.ppid), process.uptime()];
  const start = read();
  appendFileSync(THIS_RUN, `0\t0\tbegun\t${relative(ROOT, file)}\n`);
  return (result) => {
    const times = read().map((now, i) => (now - (start[i] ?? 0)).toFixed(1));
    appendFileSync(THIS_RUN, `${[...times, result, relative(ROOT, file)].join('\t')}\n`);
  };
}

/**
 * Returns the last line of each file, by its path from the root.
 * @param {string | undefined} table
 */
function readTimes(table) {
  const lines = table !== undefined && existsSync(table) ? readFileSync(table, 'utf8').split('\n') : [];
  return new Map(
    lines.map((line) => {
      const [processor, wall, result, path] = line.split('\t');
      return [path, { processorSeconds: Number(processor), wallSeconds: Number(wall), result }];
    }),
  );
}

module.exports = { THIS_RUN, readTimes, startTiming };
