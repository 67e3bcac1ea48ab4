import type { StepEvent } from '#cli/debug/messages';

import { differencesOf } from './compare';

function status(step: number, actor: string, data: StepEvent<'description'>['data']): StepEvent<'status'> {
  return { step, at: step * 10, actor, kind: 'status', data };
}

test('two branches differ in the fields that differ now, since the step after which they stayed different', () => {
  const common = [status(1, 'store 1', { term: 1 }), status(2, 'store 2', { term: 1 })];
  const here = [...common, status(3, 'store 1', { term: 2 }), status(5, 'store 2', { term: 3 })];
  const there = [...common, status(4, 'store 1', { term: 2 }), status(6, 'store 2', { term: 4 })];
  expect(differencesOf({ trace: here, step: 6 }, { trace: there, step: 6 })).toEqual([
    { owner: 'store 2', field: 'term', here: '3', there: '4', since: 5 },
  ]);
});

test('what happened after the compared step does not count', () => {
  const trace = [status(1, 'store 1', { term: 1 }), status(9, 'store 1', { term: 2 })];
  expect(differencesOf({ trace, step: 8 }, { trace: trace.slice(0, 1), step: 8 })).toEqual([]);
});

test('the descriptions of nodes are compared, and a field that a later description lacks is gone', () => {
  const described = (step: number, data: StepEvent<'description'>['data']): StepEvent => ({
    ...status(step, 'coordinator', data),
    kind: 'description',
    data,
  });
  const first = described(1, { waiting: 2 });
  const here = [first, described(2, { outcome: 'abort' })];
  expect(differencesOf({ trace: here, step: 2 }, { trace: [first], step: 2 })).toEqual([
    { owner: 'coordinator', field: 'waiting', here: '', there: '2', since: 2 },
    { owner: 'coordinator', field: 'outcome', here: 'abort', there: '', since: 2 },
  ]);
});
