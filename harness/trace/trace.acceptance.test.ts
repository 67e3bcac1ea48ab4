import { combineHashes } from './hash';
import { firstDifference, printBriefly, tellBriefly } from './text';
import { Trace, type TraceEvent, ofKind, withNoteFrom } from './trace';
import type { EventData } from './vocabulary';

type Kind = 'write' | 'log';

function digestOf(...events: readonly [at: number, actor: string, kind: Kind, data: EventData[Kind]][]): string {
  const trace = new Trace({ keepEvents: false });
  for (const event of events) trace.add(...event);
  return trace.digest();
}

test('any change of time, actor, kind, value or order changes the hash', () => {
  const one = { number: 1, sync: true };
  const two = { number: 2, sync: true };
  const digests = [
    digestOf([1, 'store 1', 'write', one], [2, 'store 2', 'write', two]),
    digestOf([2, 'store 2', 'write', two], [1, 'store 1', 'write', one]),
    digestOf([1, 'store 1', 'write', one], [3, 'store 2', 'write', two]),
    digestOf([1, 'store 1', 'write', one], [2, 'store 3', 'write', two]),
    digestOf([1, 'store 1', 'write', one], [2, 'store 2', 'log', two as never]),
    digestOf([1, 'store 1', 'write', one], [2, 'store 2', 'write', { number: 3, sync: true }]),
    digestOf([1, 'store 1', 'write', one], [2, 'store 2', 'write', { number: 2, sync: false }]),
    digestOf([1, 'store 1', 'write', one], [2, 'store 2', 'log', { message: '2' }]),
    digestOf([1, 'store 1', 'write', one], [2, 'store 2', 'log', { message: Uint8Array.of(2) as never }]),
    digestOf([1, 'store 1', 'write', one]),
  ];
  expect(new Set(digests).size).toBe(digests.length);
});

test('fields for people only are not part of the hash, and are made only if events are kept', () => {
  const [kept, bare] = [new Trace({ keepEvents: true }), new Trace({ keepEvents: false })];
  kept.add(1, 'store 1', 'write', { number: 1, sync: true }, () => ({ operations: 'put x=1' }));
  bare.add(1, 'store 1', 'write', { number: 1, sync: true }, () => {
    throw new Error('nobody reads this');
  });
  expect(kept.digest()).toBe(bare.digest());
  expect(kept.events()).toEqual([
    { at: 1, actor: 'store 1', kind: 'write', data: { number: 1, sync: true, operations: 'put x=1' } },
  ]);
});

test('the order of runs is part of their combined hash', () => {
  expect(combineHashes(['a', 'b'])).not.toBe(combineHashes(['b', 'a']));
});

test('an event is printed on one line', () => {
  const event: TraceEvent = {
    at: 1500,
    actor: 'store 1',
    kind: 'get',
    data: { cf: 'lock', key: Uint8Array.of(0x61), found: true },
  };
  expect(printBriefly(event)).toBe('get cf=lock key="a" found=true at 1.5 ms');
});

test('an event for people contains no digest', () => {
  const events: Pick<TraceEvent, 'kind' | 'data'>[] = [
    { kind: 'send', data: { message: 7, to: 'store 2', type: 'heartbeat', digest: -17 } },
    { kind: 'receive', data: { message: 8, from: 'store 2' } },
    { kind: 'drop', data: { message: 9, why: 'receiver down' } },
    { kind: 'write', data: { number: 3, sync: true, digest: 5 } },
  ];
  expect(events.map((event) => tellBriefly({ at: 1500, actor: 'store 1', ...event } as TraceEvent))).toEqual([
    'sent heartbeat #7 to store 2 at 1.5 ms',
    'got #8 from store 2 at 1.5 ms',
    'lost #9 (receiver down) at 1.5 ms',
    'write number=3 sync=true at 1.5 ms',
  ]);
});

test.each([true, false])(
  'the last events say whether a pre-vote response is a yes or a no, with keepEvents %s',
  (keepEvents) => {
    const trace = new Trace({ keepEvents });
    const content = 'no, the voter is in term 3';
    trace.add(1500, 'store 1', 'send', { message: 7, to: 'store 2', type: 'pre-vote response' }, () => ({ content }));
    expect(trace.lastOf('store 1').map(tellBriefly)).toEqual([
      'sent pre-vote response #7 to store 2 (no, the voter is in term 3) at 1.5 ms',
    ]);
  },
);

test('the first difference is named, also if one trace is longer', () => {
  const one: TraceEvent[] = [{ at: 1, actor: 'store 1', kind: 'timer', data: {} }];
  const two: TraceEvent[] = [...one, { at: 2000, actor: 'store 2', kind: 'crash', data: {} }];
  expect(firstDifference(one, one)).toBeUndefined();
  expect(firstDifference(one, two)).toBe(
    'The first event that differs is number 2: the run was over; in the other run: store 2 crash at 2 ms.',
  );
});

test('a note is no part of the hash, and its data are made only if events are kept', () => {
  const [kept, bare] = [new Trace({ keepEvents: true }), new Trace({ keepEvents: false })];
  let made = 0;
  for (const trace of [kept, bare]) trace.note(5, 'store 1', 'call', () => ({ what: `call ${++made}` }));
  expect(kept.events()).toEqual([{ at: 5, actor: 'store 1', kind: 'call', data: { what: 'call 1' } }]);
  expect([made, bare.events(), bare.actors()]).toEqual([1, [], []]);
  expect(kept.digest()).toBe(new Trace({ keepEvents: false }).digest());
});

test('of a very long run, the middle is not kept, and the hash is the same', () => {
  const [all, none] = [new Trace({ keepEvents: true }), new Trace({ keepEvents: false })];
  for (let i = 0; i < 1_000_000; i++)
    for (const trace of [all, none]) trace.add(i, 'store 1', 'written', { number: i });
  const events = all.events();
  expect(events.length).toBeLessThanOrEqual(300_001);
  const numbers = events.map(({ kind, data }) => kind === 'written' && data.number);
  expect([numbers[0], numbers[99_999], numbers.at(-1)]).toEqual([0, 99_999, 999_999]);
  const omitted = ofKind(events, 'omitted');
  expect(omitted.map(({ data }) => data.events)).toEqual([1_000_000 - (events.length - 1)]);
  expect([all.recorded, ofKind(all.since(999_998), 'written').map(({ data }) => data.number)]).toEqual([
    1_000_000,
    [999_998, 999_999],
  ]);
  expect(all.digest()).toBe(none.digest());
});

test('a long run keeps all that the solution has printed, and counts the other events that it drops', () => {
  const trace = new Trace({ keepEvents: true, keptMax: 30 });
  for (let i = 0; i < 1_000; i++) {
    if (i % 10 === 0) trace.add(i, 'store 1', 'log', { message: String(i) });
    else trace.add(i, 'store 1', 'write', { number: i, sync: true });
  }
  const events = trace.events();
  expect(ofKind(events, 'log').map(({ at }) => at)).toEqual(Array.from({ length: 100 }, (_, i) => 10 * i));
  expect(ofKind(events, 'write').length).toBeLessThan(30);
  expect(ofKind(events, 'omitted').map(({ data }) => data.events)).toEqual([1_000 - (events.length - 1)]);
});

/** A run of 100 writes at the same time, with a note after one of them. */
function writes(keptMax: number, noteAfter?: number): readonly TraceEvent[] {
  const trace = new Trace({ keepEvents: true, keptMax });
  for (let number = 1; number <= 100; number++) {
    trace.add(0, 'store 1', 'write', { number, sync: true });
    if (number === noteAfter) trace.note(0, 'store 1', 'clause', () => ({ what: 'it is wrong' }));
  }
  return trace.events();
}

test.each([
  [1000, 1000],
  [1000, 30],
  [60, 30],
  [60, 1000],
])('a note is copied to its place if the two runs keep %d and %d events', (own, other) => {
  const trace = withNoteFrom(writes(own), writes(other, 98), 'clause');
  expect(trace.slice(-4).map(({ kind }) => kind)).toEqual(['write', 'clause', 'write', 'write']);
});

test('a note is not copied into the middle that a run has dropped', () => {
  expect(withNoteFrom(writes(30), writes(1000, 50), 'clause')).toEqual(writes(30));
});
