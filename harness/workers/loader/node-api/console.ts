import type { InspectOptions } from 'node:util';

import type { CodeWatcher } from '#harness/simulation/code-source';

import { formatWithBytes, inspectWithBytes } from './util';

/** The methods that print their arguments as `log` does. */
const LIKE_LOG = ['log', 'info', 'warn', 'error', 'debug', 'trace', 'dirxml', 'table'];

/** The methods that print nothing. In Node, they only control the terminal or an attached inspector. */
const SILENT = ['clear', 'profile', 'profileEnd', 'timeStamp'];

/** Deeper groups are not indented further, because a solution may never end its groups. */
const INDENTED_GROUPS_MAX = 10;

type Method = (...values: unknown[]) => void;

/**
 * The console of a solution. It passes its lines to `watcher`, so that a report can show each line at its virtual time.
 * It has every printing method of Node's console, because a missing one would throw and fail the test.
 */
export function makeConsole(watcher: CodeWatcher): unknown {
  const counts = new Map<unknown, number>();
  let groups = 0;
  const print: Method = (...values) => {
    // Formatting a large object takes much longer than the function that prints it.
    if (watcher.wantsOutput?.() === false) return;
    const text = formatWithBytes(...values);
    watcher.output(groups === 0 ? text : text.replace(/^/gm, '  '.repeat(Math.min(groups, INDENTED_GROUPS_MAX))));
  };
  const group: Method = (...label) => {
    if (label.length > 0) print(...label);
    groups++;
  };
  // A real duration would make the trace differ from run to run.
  const printTime: Method = (label = 'default', ...values) =>
    print('%s: not timed, use runtime.now()', label, ...values);
  const methods: Record<string, Method> = {
    ...Object.fromEntries(LIKE_LOG.map((name) => [name, print])),
    ...Object.fromEntries([...SILENT, 'time'].map((name) => [name, () => undefined])),
    assert: (condition, ...values) => {
      if (condition) return;
      if (typeof values[0] === 'string') print(`Assertion failed: ${values[0]}`, ...values.slice(1));
      else print('Assertion failed', ...values);
    },
    count: (label = 'default') => {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      print('%s: %d', label, counts.get(label));
    },
    countReset: (label = 'default') => void counts.delete(label),
    dir: (value, options) => {
      if (watcher.wantsOutput?.() !== false) print(inspectWithBytes(value, options as InspectOptions | undefined));
    },
    group,
    groupCollapsed: group,
    groupEnd: () => void (groups = Math.max(0, groups - 1)),
    timeLog: printTime,
    timeEnd: printTime,
  };
  Object.values(methods).forEach(Object.freeze);
  return Object.freeze(methods);
}
