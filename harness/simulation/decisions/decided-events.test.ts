import { DecidedEvents } from './decided-events';

/** Store 1 has a timer of an ended incarnation at 10, and one of its running incarnation at 20. */
function afterRestart(): DecidedEvents {
  const decided = new DecidedEvents([]);
  decided.schedule(10, () => undefined, { kind: 'timer', actor: 'store 1', isStale: () => true });
  decided.schedule(20, () => undefined, { kind: 'timer', actor: 'store 1', isStale: () => false });
  return decided;
}

test('after a restart, a channel has only the events of the new incarnation, and its name chooses the first', () => {
  const decided = afterRestart();
  const { name, events } = decided.channels()[0]!;
  expect(events.map(({ at }) => at)).toEqual([20]);
  decided.decide([{ step: 1, do: 'run', event: name }]);
  expect(decided.take()!.at).toBe(20);
});

test('a stored decision that has chosen a stale event still chooses it', () => {
  const decided = afterRestart();
  decided.schedule(5, () => undefined);
  decided.decide([{ step: 1, do: 'run', event: 'store 1 timer' }]);
  expect(decided.take()!.at).toBe(10);
});
