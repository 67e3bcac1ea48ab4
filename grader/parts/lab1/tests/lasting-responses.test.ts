import { bytesOf } from '#kit/bytes';

import { isOtherAnswer } from './lasting-responses';

const found = (value: string) => ({ error: '', value: bytesOf(value) });

test('a response that changes its value or its outcome is another answer', () => {
  expect(isOtherAnswer(found('a'), found('b'))).toBe(true);
  expect(isOtherAnswer({ error: 'Stopped: closed' }, { error: '' })).toBe(true);
  expect(isOtherAnswer({ error: '' }, { error: 'Stopped: closed' })).toBe(true);
});

test('a refusal that changes only its reason is the same answer', () => {
  expect(isOtherAnswer({ error: 'Stopped: closed' }, { error: 'KeyTooLarge: 5000 bytes' })).toBe(false);
});
