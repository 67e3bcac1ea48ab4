import { EMPTY_BYTES, bytesOf } from '#kit/bytes';

import { leavesGap, misplacesCommand } from './replicator-checks';

test('a wrong order of applying is harm only if it skips or repeats a command', () => {
  const log = [EMPTY_BYTES, bytesOf('put'), EMPTY_BYTES].map((data, i) => ({ index: i + 1, data }));
  expect(misplacesCommand(log, 2, 1)).toBe(false);
  expect(misplacesCommand(log, 3, 4)).toBe(false);
  expect(misplacesCommand(log, 3, 1)).toBe(true);
  expect(misplacesCommand(log, 1, 3)).toBe(true);
});

test('a missing entry is a gap, but a repeated one is not', () => {
  const entries = (...indexes: number[]) => indexes.map((index) => ({ index }));
  expect(leavesGap(3, entries(5))).toBe(true);
  expect(leavesGap(3, entries(2, 4))).toBe(true);
  expect(leavesGap(3, entries(4, 5, 4))).toBe(false);
});
