import type { TraceEvent } from '#harness/trace/trace';

import { impossibleEventsIn, unknownNodesIn } from './check-trace';

const event = (actor: string, kind: TraceEvent['kind'], data = {}, at = 0): TraceEvent =>
  ({ at, actor, kind, data }) as TraceEvent;

const SEND = event('a', 'send', { message: 1, to: 'b' });
const RECEIVE = event('b', 'receive', { message: 1, from: 'a' });
const DROP = event('b', 'drop', { message: 1, why: 'receiver down' });
const [CRASH, START] = [event('b', 'crash'), event('b', 'start')];
const SUBJECT = event('b', 'subject', { name: 'node 1' });
const END = event('world', 'violation');

test.each([
  ['a duplicate that is dropped once', [SEND, RECEIVE, CRASH, DROP, START, RECEIVE]],
  ['an arrival whose sending is omitted', [CRASH, event('world', 'omitted'), RECEIVE]],
  ['an inspection that fails', [SUBJECT, SEND, RECEIVE, SUBJECT, END]],
])('%s is possible', (_, events) => {
  expect(impossibleEventsIn(events)).toEqual([]);
});

test.each([
  ['event 1: the send of a reuses the number 1', [SEND, SEND]],
  ['event 0: the receive of b has message 1, which has not been sent', [RECEIVE, SEND]],
  ['event 1: the receive of c has message 1, which a has sent to b', [SEND, { ...RECEIVE, actor: 'c' }]],
  ['event 1: the receive of b happens before the previous event', [{ ...SEND, at: 5 }, RECEIVE]],
  ['event 2: the receive of b happens while the node is down', [SEND, CRASH, RECEIVE]],
  ['event 2: the drop of b names a running node', [START, SEND, DROP]],
  ['event 3: the subject of b puts the node into a second group', [SUBJECT, SEND, RECEIVE, SUBJECT]],
])('the oracle finds "%s"', (fault, events) => {
  expect(impossibleEventsIn(events)).toEqual([fault]);
});

test('a report may show only nodes that the test has named', () => {
  const shown = [event('node 1', 'send', { message: 1, to: 'node 1 (2)' })];
  expect(unknownNodesIn(shown, [SUBJECT])).toEqual(['the test has no node 1 (2)']);
});
