import { gradedTest } from '#grader/catalogue/define-test';
import { awkwardKeys, sortedDistinct } from '#grader/parts/scenarios/awkward-data';
import { bytesOf } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';

import { answeredClient } from './answered-client';

const REFERENCES = '';
const FAMILIES = COLUMN_FAMILIES;

export const familiesApart = gradedTest('lab1', 'column-families-apart', {
  title: 'The same key has independent values in different column families',
  points: 4,
  seeds: 5,
  references: REFERENCES,
  docsAnchor: 'column-families',
  async run(context) {
    const client = await answeredClient(context, 'column families');
    for (const cf of FAMILIES) await client.put('key', `in ${cf}`, cf);
    for (const cf of FAMILIES) await client.expectGet('key', `in ${cf}`, cf);
    // The empty name means `default`.
    await client.expectGet('key', 'in default', '');
    await client.delete('key', 'lock');
    await client.expectGet('key', undefined, 'lock');
    await client.expectGet('key', 'in default', 'default');
    await client.expectGet('key', 'in write', 'write');
    await client.expectGet('key', 'in raft', 'raft');
  },
});

/**
 * Keys at the bounds of a column family. An implementation that separates families by key prefixes most often fails
 * here.
 */
const BOUNDARY_KEYS = sortedDistinct([
  ...awkwardKeys(),
  ...['', 'default', 'default_key', 'lock', 'lock_', 'write', 'write_key'].map(bytesOf),
]);

export const scanStaysInFamily = gradedTest('lab1', 'scan-stays-in-family', {
  title: 'A scan returns all entries of its column family, and no entries of other families',
  points: 4,
  seeds: 5,
  references: REFERENCES,
  docsAnchor: 'column-families',
  async run(context) {
    const client = await answeredClient(context, 'column families');
    const stored = FAMILIES.filter((cf) => cf !== 'lock');
    for (const cf of stored) for (const key of BOUNDARY_KEYS) await client.put(key, `in ${cf}`, cf);
    for (const cf of stored) {
      const all = BOUNDARY_KEYS.map((key) => [key, `in ${cf}`] as const);
      await client.expectScan('', 100, all, cf);
      const last = all.filter(([key]) => key[0] === 0xff);
      await client.expectScan(Uint8Array.of(0xff), 100, last, cf);
      await client.expectScan(Uint8Array.of(0xff, 0xff, 0xff, 0xff), 100, [], cf);
    }
    await client.expectScan('', 100, [], 'lock');
  },
});
