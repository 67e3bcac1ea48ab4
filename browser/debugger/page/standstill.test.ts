/**
 * Goal: for a run that stops making progress, the debugger marks the step at which it got stuck, and says which answer
 * or message is missing.
 */
import type { StepEvent } from '#cli/debug/messages';

import { Marks } from './marks';

function event(step: number, actor: string, kind: string, data: StepEvent['data'] = {}): StepEvent {
  return { step, at: step, actor, kind, data };
}

const END = event(99, 'world', 'stuck', { property: 'liveness' });

function causesOf(...trace: StepEvent[]): readonly string[] {
  const marks = new Marks();
  marks.read([...trace, END]);
  return marks.all.filter(({ kind }) => kind === 'cause').map(({ step, actor, text }) => `${step} ${actor} ${text}`);
}

test('a store that stays behind: the last entries that were sent to it, and their loss', () => {
  const send = { to: 'store 2', type: 'append' };
  const trace = [
    event(1, 'store 1', 'status', { role: 'leader', commit: 0 }),
    event(1, 'store 2', 'status', { role: 'follower', commit: 0 }),
    event(2, 'store 1', 'send', { ...send, message: 1, summary: 'entries 1@1' }),
    event(2, 'store 1', 'state', { 'store 2': 'match 0, next 1, in flight 1' }),
    event(3, 'store 2', 'drop', { message: 1, why: 'loss' }),
    event(4, 'store 1', 'status', { role: 'leader', commit: 1 }),
  ];
  expect(causesOf(...trace)).toEqual([
    '2 store 1 sends entries to store 2 for the last time. store 2 stays at commit 0, and store 1 is at 1',
    '3 store 2 these entries are lost',
  ]);
});

test('a request without an answer: where it arrived last', () => {
  const trace = [
    event(1, 'client 1', 'invoke', { operation: 1, what: 'get "x"' }),
    event(1, 'client 1', 'send', { message: 1, to: 'store 1', type: 'request' }),
    event(2, 'store 1', 'receive', { message: 1, from: 'client 1' }),
  ];
  expect(causesOf(...trace)).toEqual(['2 store 1 gets the request get "x", and never answers it']);
});

test('a store that refuses a request again and again: the first of these answers', () => {
  const trace = [event(1, 'client 1', 'invoke', { operation: 1, what: 'get "x"' })];
  for (const step of [2, 4, 6]) {
    trace.push(event(step, 'store 1', 'receive', { message: step, from: 'client 1' }));
    trace.push(
      event(step, 'store 1', 'send', { message: step + 1, to: 'client 1', type: 'response', summary: 'locked' }),
    );
  }
  expect(causesOf(...trace)).toEqual(['2 store 1 gives an answer to get "x" that it repeats until the end: locked']);
});

test('otherwise, the last step at which a commit index increased', () => {
  const trace = [
    event(1, 'store 1', 'status', { commit: 1 }),
    event(2, 'store 1', 'status', { commit: 2 }),
    event(5, 'store 1', 'status', { commit: 2 }),
  ];
  expect(causesOf(...trace)).toEqual(['2 store 1 has commit 2. After this step, no commit index increases']);
});
