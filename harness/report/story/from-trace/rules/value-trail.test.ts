import { count } from './value-trail';

test('an empty value occurs only in an empty text', () => {
  expect([count(['ann', 'bob'], ''), count(['', 'ann', ''], ''), count(['ann'], 'n')]).toEqual([0, 2, 2]);
});
