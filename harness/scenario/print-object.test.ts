import { copyMessage } from '#harness/simulation/network/copy-message';
import { RunningHash } from '#harness/trace/hash';

import { printObject } from './print-object';

const answer = { error: '', value: Promise.resolve(3), notFound: false };

test('a forgotten await is visible in an answer, also after the answer was sent', () => {
  const printed = "{ error: '', value: a Promise that was not awaited, notFound: false }";
  expect(printObject(answer)).toBe(printed);
  expect(printObject(copyMessage(answer, new RunningHash()))).toBe(printed);
});

test('a promise in a message does not change the hash', () => {
  const [promise, empty] = [new RunningHash(), new RunningHash()];
  copyMessage(answer, promise);
  copyMessage({ ...answer, value: {} }, empty);
  expect(promise.digest()).toBe(empty.digest());
});
