import { ONE_PHASE_KEYS_MAX } from '#cluster/client/transactions/one-phase-commit';
import { MAX_KEY_BYTES } from '#kit/limits';
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardKeys, awkwardRanges, printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { deleteOperation, putOperation } from '#grader/parts/scenarios/store/commands';
import { deleteOf, fillerPuts } from '#grader/parts/scenarios/store/padded-writes';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { compareValues } from '#harness/checkers/compare';
import { check, checkBytes, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, above, among, padding } from '#harness/scenario/padding';
import { frozen } from '#harness/simulation/own-data';
import { withArticle } from '#harness/verdict/with-article';
import { bytesOf, compareBytes, equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { adminFor, compactTo, headerFor, makeRegion, putFor, readFor, splitAt, writeFor } from './regions';
import { has } from './region-model';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'keys of a region';
/** The largest command of a transaction is a one-phase commit. It has two changes for each key. */
const KEYS_MAX = above(2 * ONE_PHASE_KEYS_MAX);
/** With the largest padding, the values of a command have more than 4 MiB together. */
const VALUE_BYTES = 1024;

export const keysInRegion = gradedTest('lab3b', 'keys-in-region', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, EXTREME_KEYS, CLUSTER_INPUTS],
  title: 'A put, a delete or a split is refused if its key is outside the region',
  points: 2,
  references: '',
  docsAnchor: 'keys',
  cases: () => [
    testCase('A region includes its start key, and excludes its end key', atTheBounds),
    testCase('An empty end key means no end, and an empty start key means no start', withoutEnd),
    testCase('Keys are compared as bytes', binaryKeys),
    testCase('The error names a key of the command that is outside the region', severalKeys),
    testCase('One key outside the region is found at any place in a command', amongManyKeys),
    testCase('If both the epoch and the key are wrong, the error is EpochNotMatch', epochFirst),
    testCase('A read and a compaction have no keys, so they are valid', withoutKeys),
    testCase('Extreme keys and bounds are compared like all others', extremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('Even the last byte of a long key is compared', nearDuplicates, { onlyWith: EXTREME_KEYS }),
    testCase('A command is refused however often it is sent', refusesAgain, { onlyWith: PADDING }),
    testCase('Puts and deletes are checked alike, in any order', mixedRequests, { onlyWith: CLUSTER_INPUTS }),
  ],
});

/** Each kind of command that has a key, with its name for messages. */
function commandsWith(region: Region, data: Data): readonly [string, RaftCmdRequest][] {
  const [key, value] = [dataBytes(data), bytesOf('1')];
  return [
    ['put', writeFor(region, { type: 'put', cf: 'default', key, value })],
    ['put to the family "lock"', writeFor(region, { type: 'put', cf: 'lock', key, value })],
    ['delete', writeFor(region, { type: 'delete', cf: 'default', key })],
    ['delete from the family "write"', writeFor(region, { type: 'delete', cf: 'write', key })],
    [
      'put of an empty value to the family "write"',
      writeFor(region, { type: 'put', cf: 'write', key, value: bytesOf('') }),
    ],
    ['delete from the family "lock"', writeFor(region, { type: 'delete', cf: 'lock', key })],
    ['split', adminFor(region, splitAt(key, 8))],
  ];
}

/** The region has the keys from "d" to "m". */
async function atTheBounds(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  const region = values.region(makeRegion());
  for (const key of ['d', 'd\u0000', 'e', 'lzz'].map((text) => values.key(text)))
    for (const [what, command] of commandsWith(region, key)) expectInside(store, region, key, what, command);
  for (const key of ['', 'a', 'czz', 'm', 'm\u0000', 'z'].map((text) => values.key(text)))
    for (const [what, command] of commandsWith(region, key)) expectOutside(store, region, key, what, command);
}

async function withoutEnd(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  for (const [region, inside, outside] of [
    [makeRegion({ end: '' }), ['d', 'zzz', '\uffff'], ['', 'c']],
    [makeRegion({ start: '' }), ['', 'a', 'l'], ['m', 'z']],
    [makeRegion({ start: '', end: '' }), ['', 'a', '\uffff'], []],
  ] as const) {
    for (const key of inside)
      for (const [what, command] of commandsWith(region, key)) expectInside(store, region, key, what, command);
    for (const key of outside)
      for (const [what, command] of commandsWith(region, key)) expectOutside(store, region, key, what, command);
  }
}

async function binaryKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const keys = awkwardKeys();
  // Add a range with a key below 0x10, which exposes a solution that compares hexadecimal strings without leading
  // zeros.
  const ranges = [...awkwardRanges(), [Uint8Array.of(0x02), Uint8Array.of(0x80)] as const];
  for (const [start, end] of ranges) {
    const region = makeRegion({ start, end });
    for (const key of keys) {
      const expect = compareBytes(start, key) <= 0 && compareBytes(key, end) < 0 ? expectInside : expectOutside;
      for (const [what, command] of commandsWith(region, key)) expect(store, region, key, what, command);
    }
  }
}

/** Each key is the start of a region without an end, the end of one without a start, and inside of a small one. */
async function extremeKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  for (const [before, bound, next] of extremeTriples())
    for (const [start, end, inside, outside] of [
      [bound, '', bound, before],
      ['', bound, before, bound],
      [before, next, bound, next.length > 0 ? next : ''],
    ] as const) {
      const region = makeRegion({ start, end });
      for (const [what, command] of commandsWith(region, inside)) expectInside(store, region, inside, what, command);
      for (const [what, command] of commandsWith(region, outside)) expectOutside(store, region, outside, what, command);
    }
}

/** Two large puts differ only in the last byte of their keys, and the second key is the end of the region. */
async function nearDuplicates(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const [inside, , end] = nearValues(MAX_KEY_BYTES);
  const region = makeRegion({ end: end! });
  const value = new Uint8Array(2 ** 20 + 1);
  const puts = [inside!, inside!, end!].map((key): WriteOperation => ({ type: 'put', cf: 'default', key, value }));
  const what = describe(region, undefined, 'command with large puts, of which the last has the end key');
  expectRefused(store, region, [end!], what, writeFor(region, ...puts));
}

async function severalKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const put = (key: string): WriteOperation => putOperation(key, '1');
  expectBatch(store, region, [put('d'), put('e'), put('l')]);
  expectBatch(store, region, [put('e'), put('f'), put('x')]);
  expectBatch(store, region, [put('e'), put('z'), put('x')]);
  expectBatch(store, region, [put('a'), put('e')]);
  expectBatch(store, region, [put('e'), deleteOperation('f'), deleteOperation('y', 'lock'), put('x')]);
}

/** Each of three requests is a put or a delete, with a key inside or outside the region from "d" to "m". */
async function mixedRequests(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const requests = (...keys: string[]): WriteOperation[] =>
    keys.flatMap((key) => [putOperation(key, '1'), deleteOperation(key)]);
  for (const first of requests('f', 'x'))
    for (const second of requests('g', 'z'))
      for (const third of requests('e', 'a')) expectBatch(store, region, [first, second, third]);
}

function expectBatch(store: RegionStore, region: Region, batch: readonly WriteOperation[]): void {
  const outside = batch.map(({ key }) => key).filter((key) => !has(region, key));
  const requests = batch.map(({ type, key }) => `${type} ${printEnds(key)}`).join(', ');
  const what = `command with these requests, in this order: ${requests}`;
  if (outside.length === 0) expectInside(store, region, undefined, what, writeFor(region, ...batch));
  else expectRefused(store, region, outside, describe(region, undefined, what), writeFor(region, ...batch));
}

/** The other keys ascend, so a command that begins and ends in the region seems to lie in it. */
async function amongManyKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const value = new Uint8Array(VALUE_BYTES);
  const others = fillerPuts(2 + padding(context, 'other keys', KEYS_MAX)).map((put, i) =>
    i % 2 === 0 ? { ...put, value } : deleteOf(put),
  );
  const valid = writeFor(region, ...others);
  const inside = `${quantity(others.length, 'request')} for keys in the region`;
  expectInside(store, region, undefined, `command with ${inside}`, valid);
  for (const [operation, place] of [
    [putOperation('m', '1'), 'before'],
    [deleteOperation('czz'), 'before'],
    [putOperation('czz', '1'), 'around'],
    [deleteOperation('m'), 'around'],
    [putOperation('m', '1'), 'behind'],
  ] as const) {
    const requests = among(writeFor(region, operation).requests, valid.requests, place);
    const what = `${operation.type} of ${printEnds(operation.key)}, with ${inside} ${place} it`;
    expectRefused(store, region, [operation.key], describe(region, undefined, what), { ...valid, requests });
  }
  // The first key of a region is inside, also if the region has no start or no end.
  for (const [open, first] of [
    [makeRegion({ end: '' }), 'd'],
    [makeRegion({ start: '' }), ''],
  ] as const) {
    const requests = among(putFor(open, first, '1').requests, valid.requests, 'around');
    expectInside(store, open, first, `put of the first key, with ${inside} around it`, { ...valid, requests });
  }
  const refused = store.checkEpoch(region, { ...valid, header: headerFor(region, { version: 3 }) });
  check(
    refused?.epochNotMatch !== undefined,
    PROPERTY,
    () =>
      `A command has an outdated version, and ${inside}. ` +
      `Expected EpochNotMatch, found ${refused === undefined ? 'that it is valid' : `"${refused.message}"`}.`,
  );
}

/** One peer refuses the same put again and again. That changes neither this answer nor the one for a valid put. */
async function refusesAgain(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context, { largestPadding: 0 });
  const region = makeRegion();
  const [inside, outside] = [putFor(region, 'e', '1'), putFor(region, 'x', '1')];
  const count = padding(context, 'earlier refusals');
  const { checkEpoch } = store.scripted.codeFor(region).load('#labs/lab3b/epoch');
  for (let i = 0; i < count; i++) checkEpoch(frozen(region), frozen(outside));
  const what = `put after ${quantity(count, 'refusal')}`;
  expectOutside(store, region, 'x', what, outside);
  expectInside(store, region, 'e', what, inside);
}

/** The epoch is checked before the keys, because the key may have been inside the region in the sender's epoch. */
async function epochFirst(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  for (const [what, command] of commandsWith(region, 'x')) {
    const header = headerFor(region, { version: 3 });
    const refused = store.checkEpoch(region, { ...command, header });
    const acceptsOutsideKey = refused === undefined;
    check(
      refused?.epochNotMatch !== undefined && refused.keyNotInRegion === undefined,
      PROPERTY,
      () =>
        `${withArticle(what, 'A')} with an outdated version and key "x", which is not in the region from "d" to "m". ` +
        `Expected EpochNotMatch, found ${refused === undefined ? 'that it is valid' : `"${refused.message}"`}.`,
      () => ({ unsafe: acceptsOutsideKey }),
    );
  }
}

async function withoutKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  expectInside(store, region, undefined, 'read', readFor(region));
  expectInside(store, region, undefined, 'compaction', adminFor(region, compactTo(3)));
}

/** @param key `undefined` if `what` says which keys the command has, or if it has none */
function describe(region: Region, key: string | Uint8Array | undefined, what: string): string {
  const text = typeof key === 'string' ? JSON.stringify(key) : key && printDistinctly(key);
  const end = region.endKey.length === 0 ? 'without an end' : `to ${printDistinctly(region.endKey)}`;
  return (
    `The region has the keys from ${printDistinctly(region.startKey)} ${end}. ` +
    `${withArticle(what, 'A')}${text === undefined ? '' : `, key ${text}`}`
  );
}

function expectInside(
  store: RegionStore,
  region: Region,
  key: string | Uint8Array | undefined,
  what: string,
  command: RaftCmdRequest,
): void {
  const refused = store.checkEpoch(region, command);
  check(
    refused === undefined,
    PROPERTY,
    () => `${describe(region, key, what)}. Expected that it is valid, found "${refused?.message}".`,
    () => ({ comparison: compareValues('valid', refused?.message) }),
  );
}

function expectOutside(
  store: RegionStore,
  region: Region,
  key: string | Uint8Array,
  what: string,
  command: RaftCmdRequest,
): void {
  expectRefused(store, region, [key], describe(region, key, what), command);
}

/** The error has one of the keys `outside` and the whole region, so that the sender can correct its copy. */
function expectRefused(
  store: RegionStore,
  region: Region,
  outside: readonly Data[],
  described: string,
  command: RaftCmdRequest,
): void {
  const refused = store.checkEpoch(region, command);
  const acceptsOutsideKey = refused === undefined;
  check(
    refused?.keyNotInRegion !== undefined,
    PROPERTY,
    () =>
      `${described}. Expected KeyNotInRegion, found ` +
      `${refused === undefined ? 'that it is valid' : `"${refused.message}"`}.`,
    () => ({ comparison: compareValues('KeyNotInRegion', refused?.message ?? 'valid'), unsafe: acceptsOutsideKey }),
  );
  const { key } = refused.keyNotInRegion;
  const keys = outside.map(dataBytes);
  const expected = keys.find((each) => equalBytes(each, key)) ?? keys[0]!;
  checkBytes(key, expected, PROPERTY, `${described}. The key in KeyNotInRegion, which is any key outside the region`);
  const { regionId: id, startKey, endKey } = refused.keyNotInRegion;
  checkSame({ id, startKey, endKey }, { id: region.id, startKey: region.startKey, endKey: region.endKey }, PROPERTY, {
    print: (named) => `region ${named.id} from ${printEnds(named.startKey)} to ${printEnds(named.endKey)}`,
    message: (wanted, found) => `${described}. Expected KeyNotInRegion with ${wanted}, found ${found}.`,
  });
}
