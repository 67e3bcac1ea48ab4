import { cover } from '#cluster/coverage';
import type { RegionReply, RegionRequests } from '#cluster/client/region-requests';
import type { StoreMethods } from '#cluster/services/store-methods';
import { lockKey } from '#kit/mvcc/keys';
import { contains } from '#kit/store/key-range';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Context } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';

/** The maximum number of keys in one request, so that no request holds up a region for long. */
export const KEYS_PER_REQUEST_MAX = 256;

/** The maximum size of the keys and values in one request, in bytes. A larger item gets a request of its own. */
export const REQUEST_BYTES_MAX = 1024 * 1024;

interface WithKey {
  readonly key: Uint8Array;
  readonly value?: Uint8Array;
}

/** The store method to call, and a function that builds its request for a subset of the items. */
export interface ItemsRequest<Method extends keyof StoreMethods, Item> {
  readonly method: Method;
  readonly request: (context: Context, items: readonly Item[]) => StoreMethods[Method]['request'];
}

interface Group<Item> {
  readonly region: Region | undefined;
  readonly items: readonly Item[];
}

type Replies<Method extends keyof StoreMethods> = RegionReply<StoreMethods[Method]['response']>[];

/**
 * Groups the items by the region of their user key, and sends them to all these regions in parallel. A region with many
 * items gets several requests, one after the other. If a region was split or moved, its items go to the new regions.
 *
 * @param items in ascending order of keys; otherwise a region can get more requests than necessary
 * @returns one reply per request. If every request was answered, each item was in exactly one of them. If a region does
 *   not answer, its remaining items are not sent
 */
export async function sendByRegion<Method extends keyof StoreMethods, Item extends WithKey>(
  requests: RegionRequests,
  items: readonly Item[],
  what: ItemsRequest<Method, Item>,
): Promise<Replies<Method>> {
  const groups = await groupByRegion(requests, items);
  const replies = await Promise.all(groups.map((group) => sendGroup(requests, group.items, what)));
  return replies.flat();
}

/** A name for the set of regions that have the items, according to the region cache. */
export async function regionSetName(requests: RegionRequests, items: readonly WithKey[]): Promise<string> {
  const groups = await groupByRegion(requests, items);
  return groups.map(({ region }) => region?.id).join();
}

/**
 * Groups the items by region, according to the region cache, which may be outdated. If a look-up fails, all remaining
 * items form one group.
 */
async function groupByRegion<Item extends WithKey>(
  requests: RegionRequests,
  items: readonly Item[],
): Promise<Group<Item>[]> {
  const groups: Group<Item>[] = [];
  let hasPrefetched = false;
  for (let next = 0; next < items.length; next += groups.at(-1)!.items.length) {
    const key = lockKey(items[next]!.key);
    // Most transactions have one region. After a second, unknown one, many more may follow.
    if (next > 0 && !hasPrefetched && !requests.isCached(key)) {
      hasPrefetched = true;
      requests.prefetchRegions(items.length - next, (i) => lockKey(items[next + i]!.key));
    }
    const region = await requests.regionOf(key);
    groups.push({ region, items: items.slice(next, region && endInRegion(items, next, region)) });
  }
  return groups;
}

/** The index of the first item after `next` that is outside the region, or the number of items if there is none. */
function endInRegion(items: readonly WithKey[], next: number, region: Region): number {
  const range = rangeOf(region);
  let end = next + 1;
  while (end < items.length && contains(range, lockKey(items[end]!.key))) end++;
  return end;
}

async function sendGroup<Method extends keyof StoreMethods, Item extends WithKey>(
  requests: RegionRequests,
  items: readonly Item[],
  { method, request }: ItemsRequest<Method, Item>,
): Promise<Replies<Method>> {
  const replies: Replies<Method> = [];
  for (let next = 0; next < items.length;) {
    let sent: readonly Item[] = [];
    const reply = await requests.send(method, lockKey(items[next]!.key), (context, region) => {
      const some = items.slice(next, next + KEYS_PER_REQUEST_MAX);
      sent = prefixThatFits(some.slice(0, endInRegion(some, 0, region)));
      if (sent.length === KEYS_PER_REQUEST_MAX) cover('a request reached its limit of keys');
      return request(context, sent);
    });
    replies.push(reply);
    if (reply.kind !== 'answered') break;
    next += sent.length;
  }
  return replies;
}

/** The longest prefix of `items` that fits into one request. It has at least one item. */
function prefixThatFits<Item extends WithKey>(items: readonly Item[]): readonly Item[] {
  let bytes = 0;
  const end = items.findIndex(
    ({ key, value }, i) => (bytes += key.length + (value?.length ?? 0)) > REQUEST_BYTES_MAX && i > 0,
  );
  if (end < 0) return items;
  cover('a request reached its limit of bytes');
  return items.slice(0, end);
}
