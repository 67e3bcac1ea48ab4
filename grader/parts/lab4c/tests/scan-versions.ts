import { gradedTest } from '#grader/catalogue/define-test';
import { committed, committedPut, rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { CheckedRegion } from '#grader/parts/scenarios/transactions/checked-region';
import { percolator } from '#grader/parts/scenarios/references';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { WriteKind } from '#kit/mvcc/write';

import { expectRequest } from './expect-request';
import { pair } from './pairs';

/** The versions of each key, with the reason why the key is or is not visible at 20. */
const HISTORY: WriteBatch = [
  // Deleted before 20: it is the first key, and must not use up the limit.
  ...committedPut('a', 'a1', 10n, 11n),
  committed('a', WriteKind.Delete, 14n, 15n),
  // Written again after 20.
  ...committedPut('b', 'b1', 10n, 11n),
  ...committedPut('b', 'b2', 21n, 30n),
  // Its only transaction started before the scan's timestamp 20, but committed after it: the scan must not see it.
  ...committedPut('c', 'c1', 19n, 40n),
  // This key has only a rollback record.
  rolledBack('d', 12n),
  // Written, and then followed by a rollback record and a lock-only record, which do not change the value.
  ...committedPut('e', 'e1', 10n, 11n),
  rolledBack('e', 16n),
  committed('e', WriteKind.Lock, 17n, 18n),
  // Deleted and written again.
  ...committedPut('f', 'f1', 1n, 2n),
  committed('f', WriteKind.Delete, 3n, 4n),
  ...committedPut('f', 'f2', 5n, 6n),
  // Committed exactly at 20, with an empty value. An empty value is not a deletion.
  ...committedPut('g', '', 13n, 20n),
  // Deleted only after 20.
  ...committedPut('h', 'h1', 7n, 8n),
  committed('h', WriteKind.Delete, 22n, 23n),
];

interface Scan {
  readonly version: bigint;
  readonly limit: number;
  readonly start?: string;
  /** The expected values by their keys, in order. */
  readonly values: Readonly<Record<string, string>>;
  readonly why: string;
}

const SCANS: readonly Scan[] = [
  { version: 20n, limit: 100, values: { b: 'b1', e: 'e1', f: 'f2', g: '', h: 'h1' }, why: 'These keys exist at 20.' },
  {
    version: 20n,
    limit: 1,
    values: { b: 'b1' },
    why: '"a" was deleted before 20, so it does not count for the limit.',
  },
  {
    version: 20n,
    limit: 2,
    values: { b: 'b1', e: 'e1' },
    why: '"c" was committed after 20, and "d" was rolled back: neither of them counts.',
  },
  { version: 20n, limit: 2, start: 'c', values: { e: 'e1', f: 'f2' }, why: 'Neither "c" nor "d" exists at 20.' },
  {
    version: 12n,
    limit: 100,
    values: { a: 'a1', b: 'b1', e: 'e1', f: 'f2', h: 'h1' },
    why: 'These keys exist at 12.',
  },
  { version: 50n, limit: 100, values: { b: 'b2', c: 'c1', e: 'e1', f: 'f2', g: '' }, why: 'These keys exist at 50.' },
  { version: 4n, limit: 100, values: {}, why: 'At 4, "f" was deleted, and no other key was written.' },
  { version: 1n, limit: 100, values: {}, why: 'Nothing was committed up to 1.' },
];

export const scanVersions = gradedTest('lab4c', 'scan-versions', {
  title:
    'A scan returns the values that are visible at its timestamp. It skips keys that do not exist at that timestamp',
  points: 2,
  recordsName: true,
  references: percolator('section 2.2'),
  docsAnchor: 'keys-of-a-scan',
  async run(context) {
    const region = await CheckedRegion.start(context, HISTORY);
    for (const { version, limit, start = '', values, why } of SCANS) {
      const request = { startKey: bytesOf(start), limit, version };
      const pairs = Object.entries(values).map(([key, value]) => pair(key, value));
      await expectRequest(region, 'kvScan', request, { property: 'keys of a scan', response: { pairs }, why });
    }
  },
});
