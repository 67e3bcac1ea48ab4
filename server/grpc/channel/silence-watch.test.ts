import { Socket } from 'node:net';

import { PING_AFTER_MS, SILENCE_MS, SilenceWatch } from './silence-watch';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

function watched() {
  const socket = new Socket();
  const watch = new SilenceWatch(socket, SILENCE_MS);
  const ping = (watch.ping = jest.fn());
  return { socket, watch, ping };
}

test('a silent socket is pinged once, and destroyed no earlier than 5 s after the ping', () => {
  const { socket, watch, ping } = watched();
  while (ping.mock.calls.length === 0) jest.advanceTimersByTime(100);
  jest.advanceTimersByTime(4_900);
  expect(socket.destroyed).toBe(false);
  jest.advanceTimersByTime(100);
  expect([socket.destroyed, watch.hasExpired, ping.mock.calls.length]).toEqual([true, true, 1]);
});

test('a socket that is heard from is neither pinged nor destroyed', () => {
  const { socket, watch, ping } = watched();
  for (let i = 0; i < 100; i++) {
    jest.advanceTimersByTime(PING_AFTER_MS);
    watch.heard();
  }
  expect([socket.destroyed, ping.mock.calls.length]).toEqual([false, 0]);
  watch.stop();
});
