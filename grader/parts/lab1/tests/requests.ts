import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries } from '#grader/parts/scenarios/awkward-data';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { extremeKeys } from '#grader/parts/scenarios/store/extreme-data';
import type { ScenarioContext } from '#harness/scenario/context';
import { concatBytes } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';

import { answeredClient } from './answered-client';

const REFERENCES = '';

export const putThenGet = gradedTest('lab1', 'put-then-get', {
  title: 'A get returns the value of the last put',
  points: 3,
  seeds: 5,
  references: REFERENCES,
  docsAnchor: 'requests',
  async run(context) {
    const client = await answeredClient(context, 'last put');
    await client.put('moon', 'Io');
    await client.expectGet('moon', 'Io');
    await client.put('planet', 'Mars');
    await client.put('moon', 'Europa');
    await client.expectGet('moon', 'Europa');
    await client.expectGet('planet', 'Mars');
  },
});

export const missingAndEmpty = gradedTest('lab1', 'missing-and-empty', {
  title: 'A get answers notFound if the key is missing, but not if the value is empty',
  points: 3,
  seeds: 5,
  references: REFERENCES,
  docsAnchor: 'requests',
  async run(context) {
    const client = await answeredClient(context, 'missing and empty');
    await client.expectGet('nobody', undefined);
    await client.put('empty', '');
    await client.expectGet('empty', '');
    await client.expectScan('', 10, [['empty', '']]);
    await client.put('', 'the empty key');
    await client.expectGet('', 'the empty key');
    await client.expectGet('nobody', undefined);
  },
});

export const deletes = gradedTest('lab1', 'delete', {
  title: 'A delete removes the key. It succeeds even if the key is missing',
  points: 3,
  seeds: 5,
  references: REFERENCES,
  docsAnchor: 'requests',
  async run(context) {
    const client = await answeredClient(context, 'delete');
    await client.delete('nobody');
    await client.put('a', '1');
    await client.put('ab', '2');
    await client.delete('a');
    await client.expectGet('a', undefined);
    await client.expectGet('ab', '2');
    await client.expectScan('', 10, [['ab', '2']]);
    await client.delete('a');
    await client.put('a', '3');
    await client.expectGet('a', '3');
  },
});

/** Lengths just above likely limits: the maximum key length, a 16-bit length, and 1 MiB. */
const VALUE_LENGTHS = [4_097, 65_536, 1_048_577];

export const binaryData = gradedTest('lab1', 'binary-data', {
  title: 'Keys and values can be any bytes, and values can have any length. The store returns them unchanged',
  points: 3,
  seeds: 5,
  settings: [{ ...EXTREME_KEYS, values: [false, true] }],
  references: REFERENCES,
  docsAnchor: 'requests',
  casesAreParts: false,
  cases: () => [
    testCase('Keys and values of any bytes, and long values, are returned unchanged', storesAnyBytes),
    testCase('Each family can store the least and greatest keys', storesExtremeKeys, {
      onlyWith: EXTREME_KEYS,
    }),
  ],
});

async function storesAnyBytes(context: ScenarioContext): Promise<void> {
  const client = await answeredClient(context, 'binary data');
  const everyByte = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  const entries = context.inputs.some('similar keys', awkwardEntries());
  for (const { key, value } of entries) await client.put(key, value);
  for (const { key, value } of entries) await client.expectGet(key, value);
  const pairs = entries.map(({ key, value }) => [key, value] as const);
  await client.expectScan('', pairs.length, pairs, '', 'scan');
  for (const pair of pairs) await client.expectScan(pair[0], 1, [pair], '', 'scan');
  await client.put(everyByte, everyByte);
  await client.expectGet(everyByte, everyByte);
  for (const length of VALUE_LENGTHS) {
    const value = new Uint8Array(length).map((_, i) => i % 251);
    await client.put('long value', value);
    await client.expectGet('long value', value);
    await client.expectScan('long value', 1, [['long value', value]], '', 'scan');
  }
}

/** Each family gets the same keys. Every second value equals its key. */
async function storesExtremeKeys(context: ScenarioContext): Promise<void> {
  const client = await answeredClient(context, 'binary data');
  const pairsIn = (cf: string) => extremeKeys().map((key, i) => [key, i % 2 === 0 ? key : `${i} in ${cf}`] as const);
  for (const cf of COLUMN_FAMILIES) for (const [key, value] of pairsIn(cf)) await client.put(key, value, cf);
  for (const cf of COLUMN_FAMILIES) {
    const pairs = pairsIn(cf);
    await client.expectScan('', 100, pairs, cf, 'scan');
    for (const [i, [key, value]] of pairs.entries()) {
      await client.expectGet(key, value, cf);
      await client.expectScan(key, 1, [[key, value]], cf, 'scan');
      // No key lies between a key and the same key with one more byte 0x00.
      await client.expectScan(concatBytes(key, Uint8Array.of(0)), 1, pairs.slice(i + 1, i + 2), cf, 'scan');
      await client.delete(key, cf);
      await client.expectGet(key, undefined, cf);
    }
  }
}
