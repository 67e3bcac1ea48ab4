import { actorsOf, reportEvents } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import { bytesOf } from '#kit/bytes';

test('events become plain JSON: bytes as text, and no undefined values', () => {
  const events = reportEvents([
    { at: 1, actor: 'store 1', kind: 'get', data: { cf: 'lock', key: bytesOf('k'), found: true, line: undefined } },
  ]);
  expect(events).toEqual([{ at: 1, actor: 'store 1', kind: 'get', data: { cf: 'lock', key: '"k"', found: true } }]);
  expect(JSON.parse(JSON.stringify(events))).toEqual(events);
});

test('the lanes are clients, called files, other objects of the test, stores and the scheduler, by number', () => {
  const actors = [
    'store 10',
    'world',
    'client 2',
    'scheduler',
    'store 2',
    'log.ts',
    'client 1',
    'the cluster',
    'store 2',
  ];
  const events = actors.map((actor) => ({ at: 0, actor, kind: 'timer' as const, data: {} }));
  expect(actorsOf(events)).toEqual([
    'client 1',
    'client 2',
    'log.ts',
    'the cluster',
    'store 2',
    'store 10',
    'scheduler',
  ]);
});

test('a fault becomes a band, in microseconds', () => {
  expect(reportFault({ kind: 'slow disk', store: 2, fromMs: 3, toMs: Infinity, factor: 4 })).toEqual({
    label: 'the disk of store 2 is 4 times slower',
    kind: 'slow disk',
    actors: ['store 2'],
    fromMicros: 3000,
    toMicros: null,
  });
  expect(reportFault({ kind: 'crash', store: 1, atMs: 5, afterCalls: 3, downMs: 2 })).toMatchObject({
    label: 'store 1 crashes, at its interface call 3 after that; down for 2 ms',
    fromMicros: 5000,
    toMicros: 7000,
  });
});

test('a fault names the nodes as the lanes do', () => {
  const fault = { kind: 'pause', store: 2, fromMs: 3, toMs: 4 } as const;
  expect(reportFault(fault, new Map([['store 2', 'node 2']]))).toMatchObject({
    label: 'node 2 is paused',
    actors: ['node 2'],
  });
});

test('a partition affects its side, a fault of a link its known ends', () => {
  const window = { fromMs: 1, toMs: 2 };
  expect(reportFault({ kind: 'partition', side: [2], ...window }).actors).toEqual(['store 2']);
  expect(reportFault({ kind: 'cut', from: 1, to: 'any', ...window }).actors).toEqual(['store 1']);
});

test('the lanes of a group stay together', () => {
  const events = ['east 1', 'west 1', 'east 2', 'controller'].map((actor) => ({
    at: 0,
    actor,
    kind: 'start' as const,
    data: {},
  }));
  expect(actorsOf(events)).toEqual(['controller', 'east 1', 'east 2', 'west 1']);
});
