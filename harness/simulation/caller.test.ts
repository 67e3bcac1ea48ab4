import { KnownCallers } from './caller';
import { milestones } from './milestones';

test('a stack is formatted only once, however often a call is repeated', () => {
  const callers = new KnownCallers();
  const before = milestones.stacks;
  for (let i = 0; i < 100; i++) {
    callers.current();
    callers.current();
  }
  expect(milestones.stacks - before).toBe(2);
});
