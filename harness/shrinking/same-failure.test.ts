import { alwaysUnsafe } from '#harness/verdict/cause';
import { violation } from '#harness/verdict/verdict';

import { isSameFailure } from './same-failure';

test('a run that shows harm is not shrunk to one that shows none, nor the reverse', () => {
  const harmful = violation('agreement', 'a', [], alwaysUnsafe).failure;
  const harmless = violation('agreement', 'b', [], () => ({ unsafe: false })).failure;
  const silent = violation('agreement', 'c').failure;
  expect([isSameFailure(harmless, harmful), isSameFailure(harmful, harmless)]).toEqual([false, false]);
  expect([isSameFailure(harmful, harmful), isSameFailure(harmless, silent)]).toEqual([true, true]);
});
