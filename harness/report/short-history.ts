import { quantity } from '#kit/quantity';

/** The maximum length of a history in characters: several thousand operations. */
const LENGTH_MAX = 300_000;

/** Truncates a long history to its last lines. The first line of the result says how many were omitted. */
export function shortHistory(history: string): string {
  if (history.length <= LENGTH_MAX) return history;
  const start = history.indexOf('\n', history.length - LENGTH_MAX) + 1;
  const omitted = history.slice(0, start).split('\n').length - 1;
  return start === 0
    ? history.slice(-LENGTH_MAX)
    : `… ${quantity(omitted, 'earlier line is', 'earlier lines are')} left out\n${history.slice(start)}`;
}
