/**
 * Goal: the report of a run with very many events is short, and shows the events that explain the failure. Method:
 * shorten several kinds of long traces, and check which events remain.
 */
import { decisivePart, omittedEvents } from '#harness/report/decisive-part';
import { omission } from '#harness/report/omission';
import { shortHistory } from '#harness/report/short-history';
import { printReport } from '#harness/report/text';
import type { TraceEvent } from '#harness/trace/trace';

import { tinyReport } from './testing/tiny-report';

const event = (at: number, actor: string, kind: TraceEvent['kind'], data: object = {}): TraceEvent =>
  ({ at, actor, kind, data }) as TraceEvent;
const end = (at: number): TraceEvent => event(at, 'world', 'stuck', { property: 'liveness', message: 'No end' });
const kindsOf = (events: readonly TraceEvent[]): string[] => events.map(({ kind }) => kind);

/** A trace in which two stores elect a leader, and then exchange a flood of messages at one instant. */
function storm(messages: number): TraceEvent[] {
  return [
    event(0, 'store 1', 'start'),
    event(5_000, 'store 1', 'status', { role: 'candidate', term: 1 }),
    event(6_000, 'store 1', 'status', { role: 'leader', term: 1 }),
    ...Array.from({ length: messages }, (_, i) => [
      event(90_000, 'store 1', 'send', { message: i, to: 'store 2', type: 'pre-vote' }),
      event(90_000, 'store 2', 'receive', { message: i, from: 'store 1' }),
    ]).flat(),
    end(90_000),
  ];
}

test('a run with few events is shown completely', () => {
  const events = storm(100);
  expect(decisivePart(events)).toEqual(events);
  expect(omission({ events: [] })).toEqual([]);
});

test('of a flood of messages, the beginning and the end are shown, and the number of the others', () => {
  const events = storm(300_000);
  const shown = decisivePart(events);
  expect(shown.length).toBeLessThan(10_100);
  expect(kindsOf(shown).slice(0, 5)).toEqual(['start', 'status', 'status', 'send', 'receive']);
  expect(shown[3]!.data).toMatchObject({ message: 0 });
  expect(shown.at(-1)).toEqual(events.at(-1));
  expect(omittedEvents(shown) + shown.filter(({ kind }) => kind !== 'omitted').length).toBe(events.length);
});

test('without a flood, the last events are shown, after the events to which they refer', () => {
  const before = [
    event(1, 'store 1', 'start'),
    event(2, 'store 1', 'status', { role: 'follower', term: 1 }),
    event(3, 'store 1', 'status', { role: 'leader', term: 2 }),
    event(4, 'store 1', 'state', { votes: 'none', timer: 3 }),
    event(5, 'store 1', 'state', { timer: 4 }),
    event(6, 'client 1', 'invoke', { operation: 1, what: 'put x=1' }),
    event(7, 'client 1', 'invoke', { operation: 2, what: 'put x=2' }),
  ];
  const steady = Array.from({ length: 50_000 }, (_, i) => event(10 + i * 100, 'store 1', 'log', { message: 'again' }));
  const shown = decisivePart([
    ...before,
    ...steady,
    event(9_000_000, 'client 1', 'return', { operation: 2 }),
    end(9_000_000),
  ]);
  expect(shown.slice(0, 6)).toEqual([
    before[0],
    before[2],
    { ...before[3], data: { votes: 'none' } },
    before[4],
    before[6],
    expect.objectContaining({ kind: 'omitted' }),
  ]);
});

test('an operation that no order explains is shown, however long the run continues after it', () => {
  const events = storm(300_000);
  events.splice(100_000, 0, event(90_000, 'client 3', 'invoke', { operation: 7, what: 'get x' }));
  const isGet = ({ actor }: TraceEvent): boolean => actor === 'client 3';
  expect(decisivePart(events, [{ actor: 'client 3', operation: 7 }]).filter(isGet)).toHaveLength(1);
});

test('a few events with very long texts are too many, too', () => {
  const line = 'x'.repeat(10_000);
  const events = Array.from({ length: 5_000 }, (_, i) => event(i * 1_000, 'store 1', 'log', { message: line }));
  expect(JSON.stringify(decisivePart(events)).length).toBeLessThan(2_000_000);
});

test('a report says what it leaves out', () => {
  const events = decisivePart(storm(300_000)) as Parameters<typeof tinyReport>[0];
  const text = printReport(tinyReport(events));
  expect(text).toContain('This run has 600004 events, too many to show: ');
  expect(text).toMatch(/\d+ events are not shown here/);
  expect(text.length).toBeLessThan(1_000_000);
});

test('of a long history, the last lines are shown', () => {
  const history = Array.from({ length: 100_000 }, (_, i) => `client 1: put ${i}`).join('\n');
  const [first, ...rest] = shortHistory(history).split('\n');
  expect(first).toBe(`… ${100_000 - rest.length} earlier lines are left out`);
  expect(rest.at(-1)).toBe('client 1: put 99999');
  expect(shortHistory('one line')).toBe('one line');
});
