import { bytesOf, textOf } from '#kit/bytes';
import { Op } from '#kit/wire/kvrpc';

import { WriteBuffer } from './write-buffer';

test('scans between writes, locks and rollbacks find the puts that a look at every key finds', () => {
  const buffer = new WriteBuffer();
  const keys = Array.from({ length: 90 }, (_, i) => bytesOf(String(10 + i)));
  let seed = 1;
  const below = (limit: number): number => (seed = (seed * 48_271) % 2_147_483_647) % limit;
  const savepoints: number[] = [];
  for (let step = 0; step < 600; step++) {
    const key = keys[below(keys.length)]!;
    const op = [Op.Put, Op.Put, Op.Del, Op.Lock][below(4)]!;
    if (op !== Op.Lock || !buffer.has(key)) buffer.set({ op, key, value: key });
    if (below(20) === 0) savepoints.push(buffer.savepoint());
    if (below(20) === 0 && savepoints.length > 0) buffer.rollbackTo(savepoints.pop()!);
    const first = below(80);
    const end = first + below(10);
    const range = { start: keys[first]!, end: keys[end]! };
    const written = keys.slice(first, end).flatMap((inRange) => buffer.get(inRange) ?? []);
    const puts = written.filter((mutation) => mutation.op === Op.Put).map((put) => textOf(put.key));
    expect(buffer.overlay([], range).map((entry) => textOf(entry.key))).toEqual(puts);
    expect(buffer.hasIn(range)).toBe(written.length > 0);
  }
});

test('a key beyond the limit is refused; overwrites need no room, and a rollback gives room back', () => {
  const buffer = new WriteBuffer();
  const lock = (i: number): void => {
    const key = bytesOf(String(i).padEnd(3_600, '.'));
    buffer.set({ op: Op.Lock, key, value: key });
  };
  const fitting = 10_907;
  for (let i = 1; i < fitting; i++) lock(i);
  const savepoint = buffer.savepoint();
  lock(fitting);
  lock(1);
  expect(() => lock(0)).toThrow(`${fitting + 1} keys, which are too many`);
  expect(buffer.keyIds()).toHaveLength(fitting);
  buffer.rollbackTo(savepoint);
  lock(0);
  expect(() => lock(fitting)).toThrow('too many');
});
