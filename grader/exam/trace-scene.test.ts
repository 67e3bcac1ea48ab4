import type { ReportEvent } from '#harness/report/report-data';

import { hasImpossibleState } from './trace-scene';

function status(term: number, commit: number, actor = 'node 1'): ReportEvent {
  return { at: 0, actor, kind: 'status', data: { role: 'follower', term, commit } };
}

function logEnd(index: number, term: number): ReportEvent {
  return { at: 0, actor: 'node 1', kind: 'state', data: { logFacts: { entries: [[index, term]] } } };
}

test('a trace has an impossible state if a log has an entry of a later term than its node', () => {
  expect(hasImpossibleState([status(0, 0), logEnd(5, 3)])).toBe(true);
  expect(hasImpossibleState([status(0, 0, 'node 2'), status(3, 0), logEnd(5, 3)])).toBe(false);
});

test('a status is judged with the log that is recorded after it', () => {
  expect(hasImpossibleState([status(1, 0), logEnd(1, 1), status(2, 4), logEnd(4, 2)])).toBe(false);
});
