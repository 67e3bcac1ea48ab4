/** Explains the short form of timestamps, in which all reports print them. */
export const TIMESTAMPS =
  'A timestamp such as 1141.2 is number 2 of millisecond 1141 (in your code: 1141 * 2^18 + 2). ' +
  'A transaction is named by its start timestamp.';
