import { BoundedCache, CacheSpace } from './bounded-cache';

const KEYS = Array.from({ length: 100 }, (_, i) => i);

test('caches that share a space keep at most its bytes together, and keep the entry that is in use', () => {
  const space = new CacheSpace(1_000);
  const caches = [new BoundedCache<number, string>(space), new BoundedCache<number, string>(space)] as const;
  caches[0].set(-1, 'hot', 100);
  for (const key of KEYS) {
    expect(caches[0].get(-1)).toBe('hot');
    for (const cache of caches) cache.set(key, 'cold', 100);
  }
  const kept = caches.flatMap((cache) => KEYS.filter((key) => cache.get(key) !== undefined));
  expect(kept).toContain(99);
  expect(kept.length).toBeLessThan(10);
});

test('entries that are replaced or cleared free their bytes, and a huge one evicts nothing', () => {
  const space = new CacheSpace(1_000);
  const [quiet, busy] = [new BoundedCache<number, string>(space), new BoundedCache<number, string>(space)];
  quiet.set(0, 'kept', 100);
  for (const key of KEYS) {
    busy.set(key, 'first', 400);
    busy.set(key, 'second', 400);
    busy.clear();
  }
  busy.set(0, 'huge', 950);
  expect([quiet.get(0), busy.get(0)]).toEqual(['kept', undefined]);
});
