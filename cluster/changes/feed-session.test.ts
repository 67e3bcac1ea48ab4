import { deepEqual } from 'node:assert/strict';

import { bytesOf } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';

import { afterChange, afterTimestamp } from './change-position';
import { FeedSession } from './feed-session';

const MEGABYTE = 1024 * 1024;

function change(key: string, commitTimestamp: bigint, bytes = 1): Change {
  return { key: bytesOf(key), value: new Uint8Array(bytes), startTimestamp: commitTimestamp - 1n, commitTimestamp };
}

function sessionOf(...found: readonly RegionChanges[]): FeedSession {
  const answers = [...found];
  return new FeedSession(
    { next: async () => answers.shift() ?? { changes: [], resolved: 1_000n } },
    afterTimestamp(0n),
  );
}

test('the same request gets the same changes again, until a later one confirms them', async () => {
  const [a, b] = [change('a', 5n), change('b', 12n)];
  const session = sessionOf({ changes: [b, a], resolved: 10n }, { changes: [], resolved: 20n });
  const first = await session.next(afterTimestamp(0n));
  expect(first).toEqual({ changes: [a], hasMore: false, resolved: 10n });
  expect(await session.next(afterTimestamp(0n))).toEqual(first);
  expect(await session.next(afterTimestamp(10n))).toEqual({ changes: [b], hasMore: false, resolved: 20n });
  expect(session.canContinue(afterTimestamp(0n))).toBe(false);
  await expect(session.next(afterTimestamp(0n))).rejects.toThrow('confirmed');
});

test('a large transaction comes in several pages, and each of its changes once', async () => {
  const changes = ['a', 'b', 'c', 'd', 'e'].map((key) => change(key, 5n, MEGABYTE + 1));
  const session = sessionOf({ changes: [...changes, changes[0]!], resolved: 10n });
  const first = await session.next(afterTimestamp(0n));
  // jest would compare the megabytes byte by byte.
  deepEqual([first.changes, first.hasMore], [changes.slice(0, 3), true]);
  const second = await session.next(afterChange(first.changes.at(-1)!));
  deepEqual(second, { changes: changes.slice(3), hasMore: false, resolved: 10n });
});

test('a buffered change is not repeated if another leader has delivered it meanwhile', async () => {
  const [a, b] = [change('a', 12n), change('b', 14n)];
  const session = sessionOf({ changes: [a], resolved: 10n }, { changes: [b], resolved: 20n });
  await session.next(afterTimestamp(0n));
  expect((await session.next(afterChange(a))).changes).toEqual([b]);
});

test('a request that waits behind a failed one fails, too, because that one may have taken changes', async () => {
  const next = jest
    .fn()
    .mockRejectedValueOnce(new Error('no snapshot'))
    .mockResolvedValue({ changes: [], resolved: 9n });
  const session = new FeedSession({ next }, afterTimestamp(0n));
  const pages = await Promise.allSettled([session.next(afterTimestamp(0n)), session.next(afterTimestamp(0n))]);
  expect(pages.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
});
