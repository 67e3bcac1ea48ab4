import type { StepEvent } from '#cli/debug/messages';

import { recentSteps } from './window';

function event(step: number, actor: string, kind: string, data: object = {}): StepEvent {
  return { step, at: step, actor, kind, data } as StepEvent;
}

const ACTORS = ['store 1', 'store 2'];

test('a role and a message from before the window are continued in it', () => {
  const trace = [
    event(1, 'store 1', 'start'),
    event(2, 'store 1', 'status', { role: 'leader', term: 3 }),
    event(3, 'store 1', 'send', { message: 1, to: 'store 2', type: 'append' }),
    event(4, 'store 1', 'send', { message: 2, to: 'store 2', type: 'append' }),
    event(5, 'store 2', 'timer'),
    event(6, 'store 2', 'receive', { message: 1, from: 'store 1' }),
    event(7, 'store 2', 'receive', { message: 2, from: 'store 1' }),
  ];
  const { run, steps, lastStep } = recentSteps(trace, 6, { columns: 2, actors: ACTORS });
  expect(steps).toEqual([4, 6]);
  expect(run.timelines.get('store 1')![0]!.spans.at(-1)!.status).toMatchObject({ role: 'leader', term: 3 });
  expect(run.transmissions.map(({ message, end }) => [message.number, end])).toEqual([
    [1, 'received'],
    [2, 'in flight'],
  ]);
  expect(lastStep.map((index) => run.report.events[index]!.kind)).toEqual(['receive']);
});

test('a description from before the first column still labels its lane', () => {
  const lines = [1, 2, 3].map((step) => event(step, 'store 1', 'log', { message: 'tick' }));
  const trace = [event(0, 'store 1', 'start'), event(0, 'store 1', 'description', { role: 'primary' }), ...lines];
  const { run } = recentSteps(trace, 3, { columns: 2, actors: ['store 1'] });
  expect(run.timelines.get('store 1')![0]!.spans.at(-1)!.status.role).toBe('primary');
});
