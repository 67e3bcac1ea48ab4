import { deepEqual } from 'node:assert/strict';

import { bytesOf } from '#kit/bytes';

import { ReadBarrier } from './read-barrier';
import { TicketIndex } from './ticket-index';

const settle = () => new Promise((resolve) => setImmediate(resolve));
const rangeOf = (start: string, end: string) => ({ start: bytesOf(start), end: bytesOf(end) });

test('a reader waits for exactly the closures that blocked its keys when it arrived, and hurries them', async () => {
  let state = 1;
  const draw = (count: number) => (state = (state * 48_271) % 2_147_483_647) % count;
  const drawKey = () => 'abcdef'[draw(6)]! + ['', '\0', 'x'][draw(3)]!;
  const barrier = new ReadBarrier();
  const closures: { keys: string[]; open: () => void; isHurried: boolean; isAwaited: boolean }[] = [];
  let readers: { awaited: typeof closures; hasPassed: boolean }[] = [];
  const read = (passed: Promise<void>, isRead: (key: string) => boolean): void => {
    const reader = { awaited: closures.filter(({ keys }) => keys.some(isRead)), hasPassed: false };
    for (const closure of reader.awaited) closure.isAwaited = true;
    readers.push(reader);
    void passed.then(() => (reader.hasPassed = true));
  };
  for (let step = 0; step < 3_000; step++) {
    const [a, b, c, d] = [drawKey(), drawKey(), drawKey(), drawKey()];
    const action = draw(9);
    if (action === 0) read(barrier.pass(), () => true);
    else if (action === 1) read(barrier.pass(bytesOf(a)), (key) => key === a);
    else if (action === 2)
      read(barrier.passIn([rangeOf(a, b), rangeOf(c, d)]), (key) => (key >= a && key < b) || (key >= c && key < d));
    else if (action < 6 && closures.length > 0) closures.splice(draw(closures.length), 1)[0]!.open();
    else {
      const open = barrier.close([bytesOf(a), bytesOf(b)], () => (closure.isHurried = true));
      const closure = { keys: [a, b], open, isHurried: false, isAwaited: false };
      closures.push(closure);
    }
    await settle();
    for (const { awaited, hasPassed } of readers) deepEqual(hasPassed, !awaited.some((one) => closures.includes(one)));
    for (const { isHurried, isAwaited } of closures) deepEqual(isHurried, isAwaited);
    readers = readers.filter(({ hasPassed }) => !hasPassed);
  }
});

describe.each(['oldest', 'newest'])('if the %s writer ends first', (first) => {
  test.each(['one key', 'a range', 'all keys'])('a reader of %s has one listener, and few steps', async (kind) => {
    const count = 500;
    const barrier = new ReadBarrier();
    const hurry = jest.fn();
    const caller = { hasLeft: false, onLeave: jest.fn(() => () => undefined) };
    const find = jest.spyOn(TicketIndex.prototype, 'find').mockClear();
    const opens: (() => void)[] = [];
    const reads: Promise<void>[] = [];
    for (let i = 0; i < count; i++) {
      opens.push(barrier.close([bytesOf(kind === 'one key' ? 'k' : `k${i}`)], hurry));
      if (kind === 'a range') reads.push(barrier.passIn([rangeOf('k', `l${i}`)], caller));
      else reads.push(barrier.pass(kind === 'one key' ? bytesOf('k') : undefined, caller));
    }
    for (const open of first === 'oldest' ? opens : opens.toReversed()) open();
    await Promise.all(reads);
    expect([caller.onLeave.mock.calls.length, hurry.mock.calls.length]).toEqual([count, count]);
    expect(find.mock.calls.length).toBeLessThan(25 * count);
  });
});
