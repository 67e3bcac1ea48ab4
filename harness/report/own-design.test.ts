/**
 * Goal: reports explain runs of designs that they do not know: messages, descriptions, and files.
 * Method: print small hand-written runs.
 */
import { decisivePart } from '#harness/report/decisive-part';
import { reportBody } from '#harness/report/html/page';
import { routineEvents } from '#harness/report/model/interesting-events';
import { runModelOf } from '#harness/report/model/run-model';
import type { ReportEvent } from '#harness/report/report-data';
import { tinyReport } from '#harness/report/testing/tiny-report';
import { printReport } from '#harness/report/text';
import type { TraceEvent } from '#harness/trace/trace';
import { ownMessageNote } from '#harness/trace/print-message';

function event(ms: number, kind: string, data: object, actor = 'store 1'): ReportEvent {
  return { at: ms * 1000, actor, kind, data } as ReportEvent;
}

interface Series {
  readonly type?: string;
  readonly times?: readonly number[];
  readonly body?: (i: number) => object;
  readonly answer?: (i: number) => object;
  /** The message that makes its receiver write. */
  readonly stored?: number;
}

/** Store 1 sends messages, and store 2 answers each. @returns a letter per message: `p` if periodic, `.` if not */
function folded({ type = 'ping', times = [0, 50, 100, 150, 200], body, answer, stored }: Series): string[] {
  const events = times.flatMap((ms, i) => [
    event(ms, 'send', { message: 2 * i, to: 'store 2', type, ...ownMessageNote(body?.(i) ?? { view: 1 }) }),
    event(ms + 1 + (i % 2), 'receive', { message: 2 * i, from: 'store 1' }, 'store 2'),
    ...(i === stored ? [event(ms + 1 + (i % 2), 'write', { number: 1, sync: true }, 'store 2')] : []),
    event(
      ms + 1 + (i % 2),
      'send',
      { message: 2 * i + 1, to: 'store 1', type: 'ok', ...ownMessageNote(answer?.(i) ?? {}) },
      'store 2',
    ),
  ]);
  const run = runModelOf(tinyReport([event(0, 'description', {}), ...events]));
  const routine = routineEvents(run);
  const letters = (from: string): string =>
    [...run.messages.values()]
      .filter((message) => message.from === from)
      .map(({ sentIndex }) => (routine[sentIndex] === undefined ? '.' : 'p'))
      .join('');
  return [letters('store 1'), letters('store 2')];
}

test.each<[string, Series, string, string]>([
  ['equal messages in a rhythm are folded with their answers, except the first', {}, '.pppp', '.pppp'],
  ['a counter does not prevent folding', { body: (i) => ({ view: 1, round: i }) }, '..ppp', '..ppp'],
  ['a new content is shown', { body: (i) => ({ view: i < 3 ? 1 : 2 }) }, '.pp.p', '.pp.p'],
  ['a new answer is shown', { answer: (i) => ({ ok: i < 3 }) }, '.pppp', '.pp.p'],
  ['messages without a rhythm are shown', { times: [0, 5, 100, 110, 400] }, '.....', '.....'],
  ['a message that is stored is shown', { stored: 2 }, '.p.pp', '.p.pp'],
  ['a "heartbeat" with data is shown', { type: 'heartbeat', body: (i) => ({ value: `v${i}` }) }, '.....', '.....'],
])('%s', (_, series, messages, answers) => {
  expect(folded(series)).toEqual([messages, answers]);
});

test('a description is shown by its changes, and whole at the end, whatever its fields are named', () => {
  const text = printReport(
    tinyReport([
      event(1, 'description', { role: 'backup', view: 1, waits: 'for 2', region: 'west' }),
      event(1, 'reader', { reader: 1, opened: true, by: 'load' }),
      event(1, 'reader', { reader: 1, opened: false, by: 'load' }),
      event(2, 'description', { role: 'primary', view: 1, region: 'west' }),
      event(3, 'description', { asks: 1, step: 'first' }, 'client 1'),
      event(4, 'description', { asks: 2, step: 'first' }, 'client 1'),
    ]),
  );
  expect(text).toMatch(/role primary; waits none\n/);
  expect(text).toMatch(/client 1 +asks 2\n/);
  expect(text).toContain('State when the run ended:\n  store 1: primary\n    its region west\n    view 1\n');
});

test('the last description of an omitted range is kept', () => {
  const timers = Array.from({ length: 11_000 }, (_, i) => event(3 + i, 'timer', {}));
  const events = [event(1, 'description', { view: 1 }), event(2, 'description', { view: 2 }), ...timers];
  expect(decisivePart(events as TraceEvent[])[0]!.data).toEqual({ view: 2 });
});

function powerFailure(name: string): ReportEvent[] {
  return [
    event(1, 'file', { number: 1, call: 'write', name, offset: 512, length: 2000 }),
    event(2, 'file done', { number: 1 }),
    event(2, 'file', { number: 2, call: 'sync', name }),
    event(3, 'crash', {}),
    event(3, 'crashed name', { call: 'rename', name: 'new', to: 'index', survived: false }),
    event(3, 'crashed file', {
      before: name,
      after: name,
      synced: 512,
      written: 2512,
      survived: 2048,
      sectors: 'skogx',
    }),
    event(3, 'crashed file', { before: 'index', after: 'new', synced: 9, written: 9, survived: 9, sectors: 's' }),
    event(3, 'crashed file', { after: 'index', synced: 5120, written: 5120, survived: 5120, sectors: 's'.repeat(10) }),
    event(3, 'crashed file', { before: 'table', synced: 7, written: 7, survived: 0, sectors: 'x' }),
  ];
}

test('the text shows what was synced and what survived, by sector and by name', () => {
  expect(printReport(tinyReport(powerFailure('log')))).toContain(`
Files of store 1 at the power failure, at 3 ms:
  file      synced  written survived  sectors
  "log"        512     2512     2048  =+-?x
  "index"        9        9        9  = is named "new" again
  "index"     5120     5120     5120  [10=] was removed or replaced, and is back
  "table"        7        7           is gone
  Sizes are in bytes. Sectors have 512 bytes: = synced; + not synced, but
    survived; - has an earlier content; ? has garbage; x cut off.
  Not synced in the directory:
    rename "new" to "index": undone
  Calls in flight:
    sync "log"
`);
});

test('the writes before a power failure stay visible after a long recovery, and so does a call that fails', () => {
  const reads = Array.from({ length: 300 }, (_, i) => [
    event(4 + i, 'file', { number: 3 + i, call: 'read', name: 'log', offset: i, length: 1 }),
    event(4 + i, 'file done', { number: 3 + i, ...(i === 5 && { error: 'broken' }) }),
  ]);
  const [, events] = printReport(tinyReport([...powerFailure('log'), ...reads.flat()])).split('Events:');
  expect(events).toContain('write "log", 2000 bytes at 512');
  expect(events).toContain('✗ read "log", 1 byte at 5 fails: broken');
  expect(events).not.toContain('1 byte at 6\n');
});

test('the name of a file stays text in the page', () => {
  const page = reportBody(tinyReport(powerFailure('<img src=x>')));
  expect(page).toContain('<td>&quot;&lt;img src=x&gt;&quot;</td>');
  expect(page).not.toContain('<img');
});

test('a tactic is listed at its time, and its move has one row', () => {
  const tactic = { label: 'tactic "chase"', kind: 'chase', actors: [], fromMicros: 1000, toMicros: 1000 };
  const move = { label: 'store 1 is isolated', kind: 'partition', actors: [], fromMicros: 2000, toMicros: null };
  const events = [event(2, 'fault', { what: 'store 1 is isolated (it has served)' }, 'world')];
  const [head, table] = printReport(tinyReport(events, { faults: [move, tactic] })).split('Events:');
  expect(head).toContain('Faults:\n  1 ms: tactic "chase"\n  2 ms to the end: store 1 is isolated\n');
  expect(table!.match(/is isolated| ends/g)).toEqual(['is isolated']);
});
