import type { StepEvent } from '#cli/debug/messages';

import { failureView } from '#harness/report/failure-view';

import { Marks, storyMarks } from './marks';

function event(step: number, actor: string, kind: string, data: object = {}): StepEvent {
  return { step, at: step, actor, kind, data } as StepEvent;
}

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

test('each step of a story that tells of an event is a mark, with its number in the story', () => {
  const steps = [{ say: 'Nothing happens.' }, { say: 'A get returns `"x1"`.', event: 40 }];
  const view = failureView({
    title: '',
    verdict: 'violation',
    property: '',
    message: '',
    story: { actors: [], steps },
  });
  expect(storyMarks({ kind: 'explained', view })).toEqual([
    { step: 40, actor: 'Step 2', text: 'A get returns "x1".', kind: 'story' },
  ]);
});
