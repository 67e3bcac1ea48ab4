import { EDITION } from './course';
import { isStoryAboveRaft } from './story-level';

const violation = (property: string) => ({ verdict: 'violation', property }) as Parameters<typeof isStoryAboveRaft>[1];
const [STORE, TRANSACTIONS] = [EDITION.part('lab2b'), EDITION.part('lab4b')];

test('only a part that builds on Raft is told above it', () => {
  const parts = [TRANSACTIONS, STORE, EDITION.part('lab7b'), undefined];
  expect(parts.map((part) => isStoryAboveRaft(part, violation('liveness')))).toEqual([true, false, false, false]);
});

test.each(['election safety', 'durable before sent'])('a violation of %s is told at its own level', (property) => {
  expect(isStoryAboveRaft(TRANSACTIONS, violation(property))).toBe(false);
});

test.each([
  ['labs/lab2a/log.ts', false],
  ['labs/lab4a/mvcc.ts', true],
  ['labs/shards/replica.ts', true],
])('a clause or an exception in %s is told above Raft: %s', (file, expected) => {
  const stack = [{ name: 'f', method: 'f', file, line: 1 }];
  expect(isStoryAboveRaft(TRANSACTIONS, violation('liveness'), { file })).toBe(expected);
  expect(isStoryAboveRaft(TRANSACTIONS, { ...violation('exception'), verdict: 'crash', stack })).toBe(expected);
});
