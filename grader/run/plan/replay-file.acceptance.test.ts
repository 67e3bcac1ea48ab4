import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { SCHEDULER, clientAddress } from '#harness/simulation/address';
import { SeededChoices } from '#harness/simulation/choices/seeded';
import { drawFaults } from '#harness/simulation/faults/draw';
import type { FaultSpace } from '#harness/simulation/faults/fault-draw';
import { KINDS } from '#harness/simulation/faults/kinds';
import { folderForFile } from '#harness/testing/fixtures';

import { select } from './plan';
import { readReplay } from './replay-file';

const folder = folderForFile();
const path = join(folder, 'x.replay.json');

const CRASH = { kind: 'crash', store: 1, atMs: 3, afterCalls: 0, downMs: 5 };
const PARTITION = { kind: 'partition', side: [{ kind: 'store', id: 1 }], fromMs: 0, toMs: 9 };
const CHOSEN = { step: 9, do: 'run', event: 'store 1 → store 2' };
const decisions = [CHOSEN, { step: 12, do: 'crash', store: 1, unsynced: 'lost' }, { step: 13, do: 'heal' }];
const VARIATION = {
  faults: [CRASH, PARTITION],
  settings: {},
  operations: { '1.1': 250 },
  sizes: { keys: 2 },
  steps: { calls: { 0: 0, 7: 31 } },
  part: 2,
  stores: 1,
  minimalLatency: true,
  decisions,
};
const FILE = { schema: 1, test: 'lab1/delete', seed: 7, variation: VARIATION };

function read(content: unknown): unknown {
  writeFileSync(path, JSON.stringify(content));
  return readReplay(path);
}

test('a replay file is read as it was written', () => {
  expect(read(FILE)).toEqual(FILE);
  const variation = { settings: { electionTicks: 7, checkQuorum: true } };
  expect(read({ ...FILE, variation })).toEqual({ ...FILE, variation });
});

test('a file without settings, as earlier releases wrote it, has the default settings', () => {
  expect(read({ ...FILE, variation: {} })).toEqual({ ...FILE, variation: { settings: {} } });
});

test('a setting that the test does not have is refused by its name', () => {
  read({ ...FILE, variation: { settings: { electionTocks: 7 } } });
  expect(() => select({ parts: [], replay: path }, EDITION)).toThrow('electionTocks');
});

test('a replay file is read as Windows saves it', () => {
  const text = JSON.stringify(FILE, undefined, 2).replaceAll('\n', '\r\n');
  writeFileSync(path, `\ufeff${text}`);
  expect(readReplay(path)).toEqual(FILE);
  writeFileSync(path, `\ufeff${text}`, 'utf16le');
  expect(readReplay(path)).toEqual(FILE);
  writeFileSync(path, text, 'utf16le');
  expect(() => readReplay(path)).toThrow('Save it as UTF-8.');
});

test('all faults that a run can draw are read', () => {
  const space: FaultSpace = {
    stores: [1, 2, 3, 4, 5],
    others: [clientAddress(1), SCHEDULER],
    untilMs: 1_000,
    maxDurationMs: 500,
  };
  const plans = Array.from({ length: 200 }, (_, seed) => drawFaults(new SeededChoices(seed, 'replay'), KINDS, space));
  expect(new Set(plans.flat().map(({ kind }) => kind)).size).toBe(KINDS.length);
  const faults = plans.flat();
  expect(read({ ...FILE, variation: { faults } })).toMatchObject({ variation: { faults } });
});

test('a replay file of the first release gives the same run with the fields of today', () => {
  const variation = { faults: [CRASH], tame: true, operations: ['1.1', '2.1'] };
  expect(read({ ...FILE, variation })).toMatchObject({
    variation: { faults: [CRASH], minimalLatency: true, operations: { '1.1': 0, '2.1': 0 } },
  });
});

test.each([
  ['a list', [], 'it does not begin with "schema": 1'],
  ['another schema', { ...FILE, schema: 2 }, 'it does not begin with "schema": 1'],
  ['no test', { ...FILE, test: 7 }, '"test" is not the id of a test'],
  ['a seed that is no number', { ...FILE, seed: '7' }, '"seed" is not a whole number'],
  ['a negative seed', { ...FILE, seed: -1 }, '"seed" is not a whole number'],
  ['null as variation', { ...FILE, variation: null }, '"variation" is not an object'],
  ['an unknown field', { ...FILE, variation: { fault: [] } }, 'unknown field "fault"'],
  ['faults that are no list', { ...FILE, variation: { faults: {} } }, '"faults" of the variation has a wrong type'],
  ['a fault of an unknown kind', { ...FILE, variation: { faults: [{ ...CRASH, kind: 'flood' }] } }, '"faults"'],
  ['a fault whose time is text', { ...FILE, variation: { faults: [{ ...CRASH, atMs: '3' }] } }, '"faults"'],
  ['a fault without a time', { ...FILE, variation: { faults: [{ kind: 'crash', store: 1 }] } }, '"faults"'],
  ['operations in a list of numbers', { ...FILE, variation: { operations: [1.1] } }, '"operations"'],
  ['an operation whose time is text', { ...FILE, variation: { operations: { '1.1': '250' } } }, '"operations"'],
  ['a size of 0', { ...FILE, variation: { sizes: { keys: 0 } } }, '"sizes"'],
  ['steps in a list', { ...FILE, variation: { steps: { calls: [1, 2] } } }, '"steps"'],
  ['a step without a number', { ...FILE, variation: { steps: { calls: { first: 0 } } } }, '"steps"'],
  ['no stores', { ...FILE, variation: { stores: 0 } }, '"stores"'],
  ['a part before the first', { ...FILE, variation: { part: 0 } }, '"part"'],
  ['a decision without its event', { ...FILE, variation: { decisions: [{ step: 1, do: 'run' }] } }, '"decisions"'],
  ['a decision before the first step', { ...FILE, variation: { decisions: [{ ...CHOSEN, step: 0 }] } }, '"decisions"'],
  ['a text as switch', { ...FILE, variation: { minimalLatency: 'yes' } }, '"minimalLatency"'],
])('%s is refused with the reason', (_, content, reason) => {
  expect(() => read(content)).toThrow(
    expect.objectContaining({ name: 'UsageError', message: expect.stringContaining(reason) }),
  );
});

test('a file whose end is missing, a huge file and a folder are refused', () => {
  writeFileSync(path, JSON.stringify(FILE).slice(0, -5));
  expect(() => readReplay(path)).toThrow('this file is not JSON, or its end is missing');
  truncateSync(path, 20_000_000);
  expect(() => readReplay(path)).toThrow('more than 10000000 bytes');
  expect(() => readReplay(folder)).toThrow('this file cannot be read');
});

test('a test that does not exist is named', () => {
  writeFileSync(path, JSON.stringify({ ...FILE, test: 'lab1/nonesuch' }));
  expect(() => select({ parts: [], replay: path }, EDITION)).toThrow('lab1/nonesuch');
});
