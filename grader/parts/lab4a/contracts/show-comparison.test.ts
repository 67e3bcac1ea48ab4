import { showRow } from './show-comparison';

test('a row whose two values have the same text names their difference, and keeps the value before', () => {
  expect(showRow([1, 2, 0], (value) => (value === 0 ? 'none' : 'some'))).toEqual(['some (1)', 'some (2)', 'none']);
});
