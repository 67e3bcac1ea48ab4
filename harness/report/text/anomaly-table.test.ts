import { sampleAnomaly } from '#harness/report/testing/sample-anomaly';

import { printAnomaly } from './anomaly-table';

test('the table has a column per transaction, a row per timestamp, and marks what contradicts the timestamps', () => {
  expect(printAnomaly(sampleAnomaly(), 100)).toBe(`Transactions: lost update (P4)
  timestamp client 1, transaction 1      client 2, transaction 1      other transactions
  480.0                                                               commits "a/list" = "old
                                                                      a/list"
  482.0     starts
            reads "a/list" = "old
            a/list" (version 480.0)
  482.1                                  starts
                                         ✗ reads "a/list" = "old
                                         a/list" (version 480.0)
  493.0     commits
            writes "a/list" = "1"
  506.0                                  commits
                                         writes "a/list" = "2"
  ✗ 482.0 before 482.1 (write-write "a/list"): overwritten without being seen
    482.1 before 482.0 (read-write "a/list"): the version that it read was replaced later
  A timestamp such as 1141.2 is number 2 of millisecond 1141 (in your code: 1141 * 2^18 + 2). A
  transaction is named by its start timestamp.`);
});

test('no line is longer than the width', () => {
  for (const width of [60, 80, 100, 160])
    for (const line of printAnomaly(sampleAnomaly(), width).split('\n')) expect(line.length).toBeLessThanOrEqual(width);
});
