/**
 * Goal: a store refuses nothing to a slow or distant client below the limits, and stops reading above them. Method: a
 * fake connection with a limited speed, in virtual time.
 */
import { EventEmitter } from 'node:events';

import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import type { Caller } from '#cluster/services/caller';
import { afterTest } from '#harness/testing/fixtures';
import { AnswerBatch, RawGetResponse } from '#kit/wire/kvrpc';
import { Hangup, RemoteCaller } from '#server/grpc/remote-caller';

import { CommandServer } from './serve-commands';

const MIB = 1024 * 1024;

/** A connection that is full after each message, until it has sent that at 1 MiB per second. */
class SlowLane extends EventEmitter {
  readonly answers: RawGetResponse[] = [];
  isPaused = false;
  pause = () => (this.isPaused = true);
  resume = () => (this.isPaused = false);
  end = () => undefined;

  constructor(private readonly clock: VirtualClock) {
    super();
  }

  write(message: Uint8Array): boolean {
    this.clock.setTimer((1_000 * message.length) / MIB, () => {
      for (const { response } of AnswerBatch.decode(message).answers)
        this.answers.push(RawGetResponse.decode(response));
      this.emit('drain');
    });
    return false;
  }

  /** The server writes in a later turn of the event loop, so the clock can run out of timers before the end. */
  async untilAnswered(count: number): Promise<void> {
    while (this.answers.length < count) await this.clock.finish();
  }
}

function gets(count: number) {
  return { commands: Array.from({ length: count }, (_, id) => ({ id, method: 'rawGet', request: new Uint8Array(0) })) };
}

test('a client on a slow network gets every answer, if it waits for fewer bytes than the limit at a time', async () => {
  const clock = new VirtualClock();
  const lane = new SlowLane(clock);
  const response = { ...RawGetResponse.create(), value: new Uint8Array(MIB) };
  const backlogs: boolean[] = [];
  const rawGet = async (_: unknown, caller?: Caller) => {
    backlogs.push(caller!.backlog!.isLong);
    return response;
  };
  const server = new CommandServer(lane, { rawGet });
  for (let round = 0; round < 5; round++) {
    server.receive(gets(7));
    await lane.untilAnswered(7 * (round + 1));
  }
  expect(lane.answers.map(({ value }) => value.length)).toEqual(Array(35).fill(MIB));
  expect(backlogs).not.toContain(true);
});

test('a store stops reading at 4,096 unanswered requests, and still answers all of them', async () => {
  const clock = new VirtualClock();
  const lane = new SlowLane(clock);
  const done = clock.sleep(1_500).then(() => RawGetResponse.create());
  const server = new CommandServer(lane, { rawGet: () => done });
  server.receive(gets(4_095));
  expect(lane.isPaused).toBe(false);
  server.receive(gets(1));
  expect(lane.isPaused).toBe(true);
  await lane.untilAnswered(4_096);
  expect([lane.answers.filter(({ regionError }) => !regionError).length, lane.isPaused]).toEqual([4_096, false]);
});

test.each([
  [30_000, 30_000],
  [Infinity, 60_000],
])('a request with a timeout of %d ms waits in the queues of a store for %d ms', (timeoutMs, waitMs) => {
  jest.useFakeTimers();
  afterTest(() => jest.useRealTimers());
  const left = jest.fn();
  const caller = new RemoteCaller(new Hangup(), timeoutMs);
  caller.onLeave(left);
  jest.advanceTimersByTime(waitMs - 1);
  expect([caller.hasLeft, left.mock.calls.length]).toEqual([false, 0]);
  jest.advanceTimersByTime(1);
  expect([caller.hasLeft, left.mock.calls.length]).toEqual([true, 1]);
});
