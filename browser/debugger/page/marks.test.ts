import type { StepEvent } from '#cli/debug/messages';

import { Marks } from './marks';

function event(step: number, actor: string, kind: string, data: StepEvent['data'] = {}): StepEvent {
  return { step, at: step, actor, kind, data };
}

test('the step that sent the message with which a run ends is marked, in the order of the steps', () => {
  const marks = new Marks();
  marks.read([
    event(1, 'store 2', 'send', { message: 7, to: 'client 1', type: 'response', summary: 'rawPut: ok' }),
    event(2, 'store 1', 'status', { role: 'leader', term: 3 }),
    event(3, 'client 1', 'receive', { message: 7, from: 'store 2' }),
    event(3, 'world', 'violation', { property: 'partitioned leader' }),
  ]);
  expect(marks.all.map(({ step, kind }) => [step, kind])).toEqual([
    [1, 'cause'],
    [2, 'leader'],
    [3, 'end'],
  ]);
});

test('a client that gets the same answer again and again has one mark', () => {
  const marks = new Marks();
  const trace = [1, 2, 3].flatMap((step) => [
    event(step, 'client 1', 'invoke', { operation: step, what: 'get "x"' }),
    event(step, 'client 1', 'return', { operation: step, outcome: 'unknown' }),
  ]);
  marks.read(trace.slice(0, 3));
  marks.read(trace);
  expect(marks.all.map(({ step, text }) => [step, text])).toEqual([[1, 'get "x" → unknown']]);
});

test('a run that ends when a write is complete: the step that made this write is marked', () => {
  const marks = new Marks();
  marks.read([
    event(1, 'store 1', 'write', { number: 2, operations: 'put vote 0' }),
    event(2, 'store 2', 'written', { number: 2 }),
    event(5, 'store 1', 'written', { number: 2 }),
    event(5, 'world', 'violation', { property: 'persisted before sent' }),
  ]);
  expect(marks.cause).toMatchObject({ step: 1, text: 'makes the write with which the run ends: put vote 0' });
});

test('a vote that is not persisted: the last write of the hard state is marked, and the message is in words', () => {
  const marks = new Marks();
  marks.read([
    event(1, 'store 1', 'write', {
      number: 1,
      operations: 'put entry 1@1: x; put hard state term 2 vote 0 commit 1, last entry 1@1',
    }),
    event(2, 'store 1', 'write', { number: 2, operations: 'put applied 1' }),
    event(2, 'store 2', 'write', { number: 1, operations: 'put hard state term 2 vote 3 commit 1, last entry 1@1' }),
    event(3, 'store 3', 'send', {
      message: 4,
      to: 'store 1',
      type: 'vote',
      summary: 'vote 3→1 term 2: log ends at 1@1',
    }),
    event(4, 'store 1', 'receive', { message: 4, from: 'store 3' }),
    event(4, 'store 1', 'attempt', {
      to: 'store 3',
      type: 'vote response',
      summary: 'vote response 1→3 term 2: granted',
    }),
    event(4, 'world', 'violation', { property: 'persisted before sent' }),
  ]);
  expect(marks.causesAt(4).map(({ step, text }) => [step, text])).toEqual([
    [1, 'makes the last write of this state: put hard state term 2 vote 0 commit 1, last entry 1@1'],
    [4, 'handles the message with which the run ends: vote request of store 3 to store 1, term 2: log ends at 1@1'],
  ]);
});

test('a history that no order explains: the answers that violate it are marked where they were sent', () => {
  const marks = new Marks();
  const trace = [
    event(1, 'store 1', 'send', { message: 3, to: 'client 1', summary: 'get "x": nothing' }),
    event(2, 'client 1', 'receive', { message: 3, from: 'store 1' }),
    event(2, 'client 1', 'return', { operation: 1, outcome: 'answered' }),
    event(9, 'world', 'violation', { property: 'linearizability' }),
  ];
  marks.read(trace, [{ actor: 'client 1', operation: 1 }]);
  expect(marks.cause).toMatchObject({ step: 1, text: 'sends an answer that cannot be right: get "x": nothing' });
});

test.each([
  ['linearizability', [1, 2]],
  ['snapshot isolation', [1]],
])('if a violation of %s does not prove which answer is wrong, no answer is called wrong', (property, operations) => {
  const marks = new Marks();
  const trace = [
    event(1, 'store 1', 'send', { message: 3, to: 'client 1', summary: 'get "x": nothing' }),
    event(2, 'client 1', 'receive', { message: 3, from: 'store 1' }),
    event(2, 'client 1', 'return', { operation: 1, outcome: 'answered' }),
    event(9, 'world', 'violation', { property }),
  ];
  marks.read(
    trace,
    operations.map((operation) => ({ actor: 'client 1', operation })),
  );
  expect(marks.cause).toMatchObject({ step: 1, text: 'answers a call of the counterexample: get "x": nothing' });
});

test.each([
  ['one vote per term', 'store 3', ['store 3 sends', 'store 1 handles']],
  ['persisted before sent', 'store 3', ['store 1 handles']],
  ['one vote per term', 'client 1', ['store 1 handles']],
])('%s, after a message of %s: the stores that can be wrong are marked', (property, from, expected) => {
  const marks = new Marks();
  marks.read([
    event(1, from, 'send', { message: 4, to: 'store 1', summary: 'vote 3→1' }),
    event(2, 'store 1', 'receive', { message: 4, from }),
    event(2, 'world', 'violation', { property }),
  ]);
  const causes = marks.all.filter(({ kind }) => kind === 'cause');
  expect(causes.map(({ actor, text }) => `${actor} ${text.split(' ')[0]}`)).toEqual(expected);
});
