import { failureOf } from '#harness/testing/failure-of';
import { refusal, success } from '#kit/store/command';
import { epochNotMatch, staleCommand } from '#kit/store/region-errors';
import type { RaftCmdResponse } from '#kit/wire/raft-command';

import { FakeCallback } from './fake-callback';

const [DONE, STALE] = [success(1, []), refusal(1, staleCommand())];

function answered(response: RaftCmdResponse, mayTakeEffect = true): FakeCallback {
  const callback = Object.assign(new FakeCallback('The put'), { mayTakeEffect });
  callback.answer(response);
  return callback;
}

/** `undefined` if the expectation holds. */
function isUnsafe(expectation: () => void): boolean | undefined {
  const failure = failureOf(expectation);
  return failure && failure.unsafe === true;
}

test('success is unsafe unless the command has taken effect', () => {
  expect(isUnsafe(() => answered(DONE).expectStale('it is lost'))).toBe(true);
  expect(isUnsafe(() => answered(DONE).expectNothingYet('it is not committed'))).toBe(true);
  expect(isUnsafe(() => answered(DONE).expectNothingYet('its effect is not written', 'done'))).toBe(false);
});

test('a refusal is unsafe only if the command can take effect all the same', () => {
  expect(isUnsafe(() => answered(STALE).expectNothingYet('it may be committed'))).toBe(true);
  expect(isUnsafe(() => answered(STALE, false).expectNothingYet('it is valid'))).toBe(false);
  expect(isUnsafe(() => answered(STALE).expectNotLeader('this peer follows'))).toBe(false);
  expect(isUnsafe(() => answered(refusal(1, epochNotMatch([]))).expectDone('its epoch is current'))).toBe(false);
});
