/**
 * Goal: a text that summarizes is true of its events. Method: summarize random events, read the text back as a student
 * would, and compare the result with the events.
 */
import * as fc from 'fast-check';

import { summarizeReady } from '#harness/trace/describe-ready';
import { logFacts } from '#harness/trace/describe-state';
import { batchFacts } from '#harness/trace/record-facts';
import { describeTraffic } from '#harness/trace/traffic';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { describeMessage, makeEntry, makeMessage } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import { deleteEntry, putEntry } from '#kit/store/records';
import { MessageType } from '#kit/wire/raft';

import type { ReportEvent } from './report-data';
import { explainRun } from './story/from-trace/explain-run';
import { foldRepetitions } from './text/fold-repetitions';

type Event = readonly [actor: string, kind: string, data: object];

const OPTIONS = { seed: 1, numRuns: 200 };

const range = (first: number, last: number): number[] => Array.from({ length: last - first + 1 }, (_, i) => first + i);

/** Mostly consecutive indexes, with some gaps, repetitions and steps back. */
const INDEXES = fc
  .array(fc.constantFrom(1, 1, 1, 1, 1, 1, 2, 5, 0, -2), { minLength: 1, maxLength: 12 })
  .map((steps) => {
    let index = 30;
    return steps.map((step) => (index += step));
  });

/** Reads a text such as `1 to 3, 5 and 2 more`, which must name the first indexes and count the others. */
function expectIndexes(text: string, indexes: readonly number[]): void {
  const [named, more = 0] = text.replaceAll(/@\d+/g, '').split(/ and (\d+) more/);
  const ranges = [...named!.matchAll(/(\d+)(?:(?: to |\.\.)(\d+))?/g)];
  const read = ranges.flatMap(([, first, last = first]) => range(Number(first), Number(last)));
  expect([read, Number(more)]).toEqual([indexes.slice(0, read.length), indexes.length - read.length]);
}

/** The step that tells a call with these effects. */
function tellCall(effects: readonly Event[], before: readonly Event[] = []): string {
  const events: Event[] = [...before, ['node 1', 'call', { what: 'f' }], ['node 1', 'clause', {}], ...effects];
  const { story, clauseStep } = explainRun({
    verdict: 'violation',
    property: 'log',
    topic: 'log',
    message: 'Wrong.',
    faults: [],
    illegalOperations: [],
    events: events.map(([actor, kind, data]) => ({ at: 1, actor, kind, data }) as ReportEvent),
  });
  return story.steps[clauseStep! - 1]!.say;
}

/** The operations have long descriptions, so that the step cannot quote them. */
function tellBatch(batch: WriteBatch): string {
  const facts = batchFacts(batch).map((each) => ({ ...each, text: each.text.padEnd(100) }));
  return tellCall([['node 1', 'write', { number: 1, batch: facts }]]);
}

test('a message and a ready name their entries', async () => {
  const property = fc.property(INDEXES, (indexes) => {
    const entries = indexes.map((index) => makeEntry(1, index));
    const message = describeMessage(makeMessage(MessageType.MsgAppend, 2, { entries }));
    expectIndexes(/entries (.*) after/.exec(message)![1]!, indexes);
    expectIndexes(summarizeReady({ entries, committedEntries: [], messages: [] } as unknown as Ready), indexes);
  });
  await fc.assert(property, OPTIONS);
});

test('a step names the entries that a batch writes or deletes in each region', async () => {
  const property = fc.property(fc.array(INDEXES, { minLength: 1, maxLength: 2 }), fc.boolean(), (regions, isPut) => {
    const batch = regions.flatMap((indexes, i) =>
      indexes.map((index) => (isPut ? putEntry(i + 1, makeEntry(1, index)) : deleteEntry(i + 1, index))),
    );
    const texts = tellBatch(batch).split(/ of region \d+/);
    for (const [i, indexes] of regions.entries())
      expectIndexes(
        texts[i]!,
        [...new Set(indexes)].sort((left, right) => left - right),
      );
  });
  await fc.assert(property, OPTIONS);
});

test('a step counts the regions of a batch if they are many', () => {
  expect(tellBatch(range(1, 50).map((id) => putEntry(id, makeEntry(1, 1))))).toContain('entries of 50 regions');
});

test('a step counts a key once, however often a batch writes it', async () => {
  const property = fc.property(fc.array(fc.constantFrom(...'abcdef'.split('')), { minLength: 1 }), (keys) => {
    const text = tellBatch(keys.map((key) => ({ type: 'put', cf: 'default', key: bytesOf(key), value: bytesOf('') })));
    expect(Number(/(\d+) keys/.exec(text)?.[1] ?? text.match(/"[a-f]"/g)!.length)).toBe(new Set(keys).size);
  });
  await fc.assert(property, OPTIONS);
});

test('a step counts a client once, however many answers it gets', async () => {
  const property = fc.property(fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1 }), (clients) => {
    const text = tellCall(
      clients.map((id, message) => [
        'node 1',
        'send',
        { message, to: `client ${id}`, type: 'response', summary: 'ok' },
      ]),
    );
    expect(Number(/(\d+) clients/.exec(text)?.[1] ?? 1)).toBe(new Set(clients).size);
  });
  await fc.assert(property, OPTIONS);
});

test('a step names the entries that a log gains and loses, or else quotes the log', async () => {
  const state = (entries: readonly { index: number; term: number }[]): Event => [
    'node 1',
    'state',
    { log: JSON.stringify(entries.at(-1)), logFacts: logFacts(entries) },
  ];
  const property = fc.property(fc.nat(20), fc.nat(20), INDEXES, (keptCount, removedCount, indexes) => {
    const old = range(1, keptCount + removedCount).map((index) => ({ index, term: 1 }));
    const added = [...new Set(indexes)].sort((left, right) => left - right).map((each) => each - indexes[0]! + 1);
    const gained = added.filter((each) => each > 0).map((each) => keptCount + each);
    const log = [...old.slice(0, keptCount), ...gained.map((index) => ({ index, term: 2 }))];
    const text = tellCall([state(log)], [state(old)]);
    if (text.includes('sets log to')) return expect(Math.max(removedCount, gained.length)).toBeGreaterThan(10);
    const [, lost = '', named] = /(?:replaces (.*) with|appends) (.*)/.exec(text)!;
    expectIndexes(named!, gained);
    expectIndexes(lost, range(keptCount + 1, keptCount + removedCount));
  });
  await fc.assert(property, OPTIONS);
});

test('folded repetitions stand for as many rows as they say, and are called the same only if they are', async () => {
  const cell = fc.record({
    text: fc.constantFrom('a', 'a', 'a', 'b'),
    kind: fc.constantFrom('plain', 'scan', 'count'),
  });
  const runs = fc.array(fc.tuple(cell, fc.integer({ min: 1, max: 4 })));
  const property = fc.property(runs, (all) => {
    const rows = all
      .flatMap(([each, copies]) => range(1, copies).map(() => each))
      .map(({ text, kind }, event) => ({
        at: 0,
        event,
        folded: kind === 'count',
        cells: [{ actor: 'node 1', text: `${kind} ${text}`, iterates: kind === 'scan' }],
      }));
    const read: (string | undefined)[] = [];
    for (const { cells } of foldRepetitions(rows)) {
      const [, how, period = 1, times] = /(the same|similar)(?: (\d+) rows)?, (\d+) more/.exec(cells[0]!.text) ?? [];
      if (how === undefined) read.push(cells[0]!.text);
      for (let i = 0; i < Number(period) * Number(times); i++)
        read.push(how === 'similar' ? undefined : read.at(-Number(period)));
    }
    const texts = rows.map(({ cells }) => cells[0]!.text);
    expect(read.map((text, i) => text ?? texts[i])).toEqual(texts);
  });
  await fc.assert(property, OPTIONS);
});

test('a summary of traffic counts the messages of the kinds that it names, and the other kinds', async () => {
  const property = fc.property(fc.array(fc.constantFrom(...'abcdefghi'.split('')), { size: 'medium' }), (types) => {
    const text = describeTraffic(types.map((type) => ({ from: 'x', type })));
    const named = [...text.matchAll(/(\d+) (\w) from/g)];
    for (const [, count, type] of named) expect(types.filter((each) => each === type)).toHaveLength(Number(count));
    expect(named.length + Number(/(\d+) other/.exec(text)?.[1] ?? 0)).toBe(new Set(types).size);
  });
  await fc.assert(property, OPTIONS);
});
