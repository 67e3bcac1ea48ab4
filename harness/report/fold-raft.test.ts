import { type TraceEvent, ofKind } from '#harness/trace/trace';

import { foldRaft } from './fold-raft';

function fold(...events: readonly (readonly [kind: string, data: object])[]): TraceEvent[] {
  const all = foldRaft(events.map(([kind, data]) => ({ at: 1, actor: 'store 1', kind, data }) as TraceEvent));
  return all.filter(({ isFolded }) => !isFolded);
}

test('a replicated store shows its leader, its proposals and the data that it applies, but not its log', () => {
  const shown = fold(
    ['status', { role: 'leader', term: 2 }],
    ['state', { lastProposal: [5, 2] }],
    ['write', { number: 1, batch: [{ record: 'entry' }, { record: 'raft state' }] }],
    ['written', { number: 1 }],
    ['send', { message: 1, type: 'append', term: 2 }],
    ['status', { role: 'leader', term: 2, commit: 5 }],
    ['write', { number: 2, batch: [{ record: 'lock' }, { record: 'apply state', index: 5 }] }],
    ['send', { message: 2, type: 'response' }],
  );
  expect(shown.map(({ kind }) => kind)).toEqual(['raft', 'raft', 'raft', 'write', 'send']);
  expect(ofKind(shown, 'raft').map(({ data }) => data)).toEqual([
    { call: 'lead', term: 2 },
    { call: 'propose', index: 5, term: 2 },
    { call: 'apply', index: 5 },
  ]);
});

test("a solution's own Raft is not folded, even if it uses the names of startRaft", () => {
  expect(fold(['start', { isLabNode: true }], ['send', { message: 1, type: 'raft append', term: 2 }])).toHaveLength(2);
});
