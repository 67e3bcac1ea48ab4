import type { ReportEvent } from '#harness/report/report-data';
import { statesAfterSteps } from '#harness/report/story/story';

import { explainRun } from './explain-run';
import type { FailedRun } from './subject';

type Event = readonly [actor: string, kind: string, data?: object];

const SLOW_DISK = { label: 'the disk is slow', kind: 'slow disk', actors: ['store 1'] } as const;

function explain(events: readonly Event[], run: Partial<FailedRun> = {}) {
  const { story, clauseStep } = explainRun({
    verdict: 'violation',
    property: 'log',
    topic: 'log',
    message: 'Wrong.',
    faults: [],
    illegalOperations: [],
    events: events.map(([actor, kind, data = {}]) => ({ at: 1, actor, kind, data }) as ReportEvent),
    ...run,
  });
  const minor = story.steps.filter(({ isMinor }) => isMinor).map(({ say }) => say);
  return { steps: story.steps.map(({ say }) => say), minor, clauseStep, story };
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

test('the last step keeps what the check has found, even if that is a long list', () => {
  const message = `Expected a leader. Found:${'\n  a follower'.repeat(5)}`;
  expect(explain([], { message }).steps).toEqual(['Expected a leader. Found: a follower; a follower; a follower.']);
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

test('a step with a long result is a whole sentence, which says how long the result is', () => {
  const result: Event = ['node 1', 'result', { what: 'returns', deed: 'returns', content: 'x'.repeat(500) }];
  expect(explain(call('node 1', 'next', result)).steps[0]).toBe(
    `The test calls \`next\` of node 1, which returns \`${'x'.repeat(160)}… (500 characters)\`.`,
  );
});

test('a later call of a node that the check does not name is no step beside the clause', () => {
  const events = [...call('node 1', 'first', CLAUSE), ...call('node 2', 'second')];
  const { steps } = explain(events, { subject: { actors: ['node 1'] } });
  expect(steps).toEqual(['The test calls `first` of node 1.', 'Wrong.']);
});

test('the calls of several regions name their region', () => {
  const handles = (region: string): Event => [region, 'call', { what: 'f', actorKind: 'fake peer', input: 'a ready' }];
  const { steps } = explain([handles('region 8'), ['store 1', 'clause'], handles('region 7')]);
  expect(steps.slice(0, 2)).toEqual(['`f` of region 8 gets `a ready`.', '`f` of region 7 gets `a ready`.']);
});

test('the copies of a message are counted as a minimum if the report omits events', () => {
  const copies = [1, 2, 3, 4, 5, 6].flatMap((message): Event[] => [
    ['node 2', 'send', { message, to: 'node 1', type: 'copy', summary: '' }],
    ['node 1', 'receive', { message, from: 'node 2' }],
  ]);
  const start: Event = ['node 3', 'start', { isLabNode: true }];
  const told = (...gap: Event[]): string => explain([start, ...gap, ...copies, CLAUSE]).steps.join('\n');
  expect(told()).toContain('for the 6th time');
  expect(told(['simulation', 'omitted', { events: 9 }])).toContain('for at least the 6th time');
});

test('a note that is a sentence is told as it is', () => {
  const note: Event = ['table', 'call', { what: 'another transaction deletes row 1', isSentence: true }];
  expect(explain([note]).steps[0]).toBe('Another transaction deletes row 1.');
});

test('a long batch says which kinds of records it deletes, and which it writes', () => {
  const batch = [
    ...[1, 2, 3, 4, 5].map((index) => ({ verb: 'delete', record: 'entry', index })),
    ...['a', 'b', 'c', 'd'].map((key) => ({ verb: 'put', record: 'data', keys: [key] })),
    { verb: 'put', record: 'apply state' },
  ].map((operation) => ({ ...operation, text: 'an operation' }));
  expect(explain(call('node 1', 'install', ['node 1', 'write', { number: 1, batch }])).steps[0]).toBe(
    'The test calls `install` of node 1, which deletes entries 1 to 5, and writes 4 keys and the apply state.',
  );
});

test('the story of a wrong election has the vote that has decided it', () => {
  const message = (number: number, from: string, to: string, type: string): Event[] => [
    [from, 'send', { message: number, to, type, term: 2 }],
    [to, 'receive', { message: number, from }],
  ];
  const events: Event[] = [
    ['node 1', 'status', { role: 'candidate', term: 2 }],
    ['node 2', 'status', { role: 'follower', term: 2 }],
    ['node 2', 'state', { vote: 3 }],
    ...message(1, 'node 1', 'node 2', 'vote'),
    ['node 2', 'state', { vote: 1 }],
    ...message(2, 'node 2', 'node 1', 'vote response'),
    ['node 1', 'status', { role: 'leader', term: 2 }],
  ];
  expect(explain(events, { topic: 'election', subject: { actors: ['node 1'] } }).steps).toContain(
    'Node 2 votes for node 1.',
  );
});

test('of the writes of a call, the step tells the one that the check names', () => {
  const writes = [1, 2, 3].map((number): Event => {
    const batch = [{ verb: 'put', record: 'entry', index: number, text: `entry ${number}` }];
    return ['node 1', 'write', { number, batch }];
  });
  expect(explain(call('node 1', 'handle', ...writes), { subject: { writeNumber: 2 } }).steps[0]).toBe(
    'The test calls `handle` of node 1, which writes `entry 2`.',
  );
});

test('a node that is down receives none of the messages that arrive together', () => {
  const each = (actor: string, kind: string, data = {}): Event[] =>
    [1, 2].map((message) => [actor, kind, { message, ...data }]);
  const { steps } = explain(
    [
      ['node 2', 'crash'],
      ...each('node 1', 'send', { to: 'node 2', type: 'append' }),
      ...each('node 2', 'drop', { why: 'receiver down' }),
    ],
    { subject: { actors: ['node 2'] } },
  );
  expect(steps).toEqual(['Node 2 loses power.', 'Node 1 sends `append` to node 2.', 'Wrong.']);
});

/** A request of a client for the key "b", until it arrives at store 1. Its message has the client's number. */
function arrives(client: number, what: string, transaction?: string): Event[] {
  const [actor, request] = [`client ${client}`, { transaction, keys: ['"b"'] }];
  return [
    [actor, 'invoke', { operation: 1, to: 'store 1', what, request }],
    [actor, 'send', { message: client, to: 'store 1', type: 'request', summary: what, request }],
    ['store 1', 'receive', { message: client, from: actor }],
  ];
}

describe('the clause of a store whose requests overlap', () => {
  const [read, clause]: [Event, Event] = [
    ['store 1', 'get'],
    ['store 1', 'clause'],
  ];
  const write = (number: number, transaction: string): Event => {
    const batch = [{ verb: 'put', record: 'lock', keys: ['"b"'], transaction, text: 'a lock' }];
    return ['store 1', 'write', { number, sync: true, batch }];
  };
  const answer = (client: number): Event => [
    'store 1',
    'send',
    { message: 10 + client, to: `client ${client}`, type: 'response', summary: 'ok' },
  ];
  const callerOfClause = (waiting: readonly number[], ...end: Event[]): string | undefined => {
    const { steps, clauseStep } = explain([
      ...arrives(1, 'prewrite', '1'),
      write(1, '1'),
      ...waiting.flatMap((client) => arrives(client, 'status', String(client))),
      ['store 1', 'written', { number: 1 }],
      answer(1),
      read,
      clause,
      ...end,
    ]);
    return clauseStep === undefined ? undefined : steps[clauseStep - 1]!.split(' calls')[0];
  };

  test('belongs to the only request that has no answer yet', () => {
    expect(callerOfClause([2], read)).toBe('Client 2');
  });

  test('belongs to the request that writes or answers at once', () => {
    expect([callerOfClause([2, 3], write(2, '3')), callerOfClause([2, 3], answer(2))]).toEqual([
      'Client 3',
      'Client 2',
    ]);
  });

  test('has no step if several requests may have broken it', () => {
    expect(callerOfClause([2, 3], read, write(2, '3'))).toBeUndefined();
  });
});

describe('the story of a wrong read after a crash', () => {
  const update = (operation: number, what: string, end: object): Event[] => [
    ['client 1', 'invoke', { operation, to: 'store 1', what, request: { keys: ['"x"'] } }],
    ['client 1', 'return', { operation, ...end }],
  ];
  const updatesTold = (...later: readonly object[]): string[] => {
    const events: Event[] = [
      ...update(1, 'update 1', { outcome: 'answered', result: 'ok' }),
      ...later.flatMap((end, i) => update(i + 2, `update ${i + 2}`, end)),
      ['client 1', 'invoke', { operation: 9, to: 'store 1', what: 'get', request: { keys: ['"x"'], isRead: true } }],
      ['client 1', 'return', { operation: 9, outcome: 'answered', result: 'old' }],
    ];
    const { steps } = explain(events, { topic: 'written', subject: { key: '"x"', rejects: 'answer' } });
    return steps.slice(0, -1).map((step) => /update \d/.exec(step)?.[0] ?? step);
  };

  test('has no update that a store has refused while it was down', () => {
    const refused = { outcome: 'refused', result: '' };
    expect(updatesTold(refused, refused)).toEqual(['update 1']);
  });

  test('has the last acknowledged update, however many without an answer follow it', () => {
    const unknown = { outcome: 'unknown', result: '' };
    expect(updatesTold(unknown, unknown, unknown)).toEqual(['update 1', 'update 3', 'update 4']);
  });
});

test('a slow disk is no step if only the note of a clause comes before its end', () => {
  const events = [
    { at: 1, actor: 'store 1', kind: 'clause', data: {} },
    { at: 9, actor: 'store 1', kind: 'call', data: { what: 'get' } },
  ] as ReportEvent[];
  const slow = { ...SLOW_DISK, fromMicros: 2, toMicros: 3 };
  expect(explain([], { events, faults: [slow] }).steps).not.toContain('The disk is slow.');
});

test('beside a clause, a slow disk and an unanswered write that a crash has undone are minor steps', () => {
  const slow = { ...SLOW_DISK, fromMicros: 0, toMicros: 2 };
  const events: Event[] = [
    ['store 1', 'clause'],
    ...arrives(1, 'put'),
    ['store 1', 'write', { number: 1, sync: true, batch: [] }],
    ['store 1', 'crash', { inFlightSurvived: 0 }],
    ['client 1', 'return', { operation: 1, outcome: 'unknown', result: '' }],
    ['store 1', 'start'],
    ['client 2', 'invoke', { operation: 1, to: 'store 1', what: 'get', request: { keys: ['"b"'], isRead: true } }],
    ['client 2', 'return', { operation: 1, outcome: 'answered', result: 'old' }],
  ];
  const { minor } = explain(events, { topic: 'written', subject: { rejects: 'answer' }, faults: [slow] });
  expect(minor).toEqual(['The disk is slow.', 'Client 1 calls `put`, and gets no answer.']);
});

test('a story does not begin with a step that has nothing to tell, even if it has broken a clause', () => {
  const { steps, clauseStep } = explain([CLAUSE, ...call('node 1', 'get')]);
  expect([steps, clauseStep]).toEqual([['The test calls `get` of node 1.', 'Wrong.'], 0]);
});

test('a store that is down has nothing in memory', () => {
  const events = [
    { at: 1, actor: 'store 1', kind: 'state', data: { log: '1@1', logFacts: { entries: [[1, 1]] } } },
    { at: 2, actor: 'store 1', kind: 'call', data: { what: 'f' } },
    { at: 3, actor: 'store 1', kind: 'crash', data: {} },
  ] as ReportEvent[];
  const { story } = explain([], { events, topic: 'persisted', subject: { actors: ['store 1'] } });
  const states = statesAfterSteps(story).map((all) => all.get('store 1')!);
  expect([states[0]!.rows, states.at(-1)!.rows]).toEqual([
    { 'log in memory': [{ text: '1@1', is: 'pending' }] },
    { 'log in memory': [] },
  ]);
});
