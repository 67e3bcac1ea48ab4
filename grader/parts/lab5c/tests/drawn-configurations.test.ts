import { newConfState } from '#kit/raft/conf-state';

import { canDecideApart, mayRefuse } from './drawn-configurations';
import { LEAVE, add, changeOf, learn, remove } from './joint-changes';

const JOINT = { ...newConfState([1, 2, 4]), votersOutgoing: [1, 2, 3] };

test('configurations can decide apart only if their majorities need no common node', () => {
  expect(canDecideApart(newConfState([1, 2, 3]), newConfState([1, 2, 4]))).toBe(true);
  expect(canDecideApart(JOINT, newConfState([1, 2, 3, 4, 5]))).toBe(true);
  expect(canDecideApart(JOINT, newConfState([1, 2, 3]))).toBe(false);
  expect(canDecideApart(JOINT, { ...JOINT, learners: [5], autoLeave: true })).toBe(false);
  expect(canDecideApart(JOINT, newConfState([]))).toBe(false);
});

test('a leader may refuse only the possible changes that lab3a refuses too', () => {
  const two = newConfState([1, 2]);
  const mayRefuseOfTwo = (...changes: Parameters<typeof changeOf>[0]): boolean => mayRefuse(two, changeOf(changes), 1);
  expect([mayRefuseOfTwo(add(2)), mayRefuseOfTwo(remove(1)), mayRefuseOfTwo(learn(1))]).toEqual([true, true, true]);
  expect([mayRefuseOfTwo(remove(2)), mayRefuseOfTwo(add(3), remove(1))]).toEqual([false, false]);
  expect(mayRefuse(JOINT, LEAVE, 1)).toBe(false);
});
