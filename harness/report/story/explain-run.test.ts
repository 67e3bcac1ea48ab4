import type { ReportEvent } from '#harness/report/report-data';

import { explainRun } from './explain-run';
import type { FailedRun } from './failed-run';

type Event = readonly [actor: string, kind: string, data?: object];

function explain(events: readonly Event[], run: Partial<FailedRun> = {}) {
  const { story, clauseStep } = explainRun({
    ...{ verdict: 'violation', property: 'log', topic: 'log', message: 'Wrong.', faults: [], illegalOperations: [] },
    events: events.map(([actor, kind, data = {}]) => ({ at: 1, actor, kind, data }) as ReportEvent),
    ...run,
  });
  return { steps: story.steps.map(({ say }) => say), clauseStep };
}

function call(node: string, what: string, ...effects: readonly Event[]): Event[] {
  return [[node, 'call', { what, actorKind: 'node', request: { isRead: what === 'read' } }], ...effects];
}

const CLAUSE: Event = ['node 1', 'clause', { what: 'it is wrong' }];

test('the call that has broken a clause is a step, however long ago it was', () => {
  const later = Array.from({ length: 20 }, () => call('node 1', 'other')).flat();
  const { steps, clauseStep } = explain([...call('node 1', 'first', CLAUSE), ...later]);
  expect(steps[clauseStep! - 1]).toBe('The test calls `first` of node 1.');
});

test('a clause has no step if nothing leads from its node to the node of the violation', () => {
  const events = [...call('node 1', 'first', CLAUSE), ...call('node 2', 'second')];
  expect(explain(events, { subject: { actors: ['node 2'] } }).clauseStep).toBeUndefined();
});

test('the clause of a read has no step if another call throws', () => {
  const events = [...call('node 1', 'read', CLAUSE), ...call('node 1', 'scan')];
  expect(explain(events, { verdict: 'crash' }).clauseStep).toBeUndefined();
});

test('the last step leaves out a sentence together with the long list that it announces', () => {
  const message = `Expected a leader. Found:${'\n  a follower'.repeat(5)}`;
  expect(explain([], { message }).steps).toEqual(['Expected a leader.']);
});

test('the step of a clause counts the answers to several clients, because any of them may be the wrong one', () => {
  const answer = (message: number): Event => [
    'node 1',
    'send',
    { message, to: `client ${message}`, type: 'response', summary: 'ok' },
  ];
  expect(explain(call('node 1', 'apply', CLAUSE, answer(1), answer(2))).steps[0]).toBe(
    'The test calls `apply` of node 1, which answers 2 clients.',
  );
});
