import { printDifference } from './print-difference';

const difference = { part: 'lab1', points: 0, nowPassing: [], nowFailing: [] };

test('each part has its points, and the first tests that changed', () => {
  const nowFailing = ['a', 'b', 'c', 'd', 'e'].map((name) => `lab1/${name}`);
  expect(printDifference([{ ...difference, points: -9, nowFailing }], 80)).toBe(
    'Compared with your best grade:\n  lab1: 9 points lost; now fail: a, b, c and 2 more\n',
  );
  expect(printDifference([{ ...difference, points: 1, nowPassing: ['lab1/a'] }], 80)).toContain(
    '  lab1: 1 point gained; now pass: a\n',
  );
});

test('without a change there is one line, and without a grade to compare with there is none', () => {
  expect(printDifference([difference], 80)).toBe('The same tests pass as in your best grade.\n');
  expect(printDifference([], 80)).toBe('');
});
