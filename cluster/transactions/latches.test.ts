import { setImmediate as settle } from 'node:timers/promises';

import { bytesOf } from '#kit/bytes';

import { Latches } from './latches';

/** Requests that acquire latches and hold them until the test releases them. */
class Requests {
  private readonly latches = new Latches();
  readonly holding = new Map<string, () => void>();
  readonly started: string[] = [];

  /**
   * Starts a request that acquires latches.
   * @param keys the keys to latch, one character per key
   */
  start(name: string, keys: string): void {
    void this.latches.acquire([...keys].map(bytesOf)).then((release) => {
      this.started.push(name);
      this.holding.set(name, release);
    });
  }

  async release(name: string): Promise<void> {
    this.holding.get(name)!();
    this.holding.delete(name);
    await settle();
  }
}

test('requests get the latch of a key in the order in which they asked', async () => {
  const requests = new Requests();
  for (const name of ['1', '2', '3', '4']) requests.start(name, 'a');
  await settle();
  for (const name of ['1', '2', '3']) {
    expect([...requests.holding.keys()]).toEqual([name]);
    await requests.release(name);
  }
  expect(requests.started).toEqual(['1', '2', '3', '4']);
});

test('a request waits for all of its keys, and those without a common key do not wait', async () => {
  const requests = new Requests();
  requests.start('ab', 'ab');
  requests.start('bc', 'bc');
  requests.start('c', 'c');
  requests.start('d', 'd');
  await settle();
  expect([...requests.holding.keys()]).toEqual(['ab', 'd']);
  await requests.release('ab');
  expect([...requests.holding.keys()]).toEqual(['d', 'bc']);
  await requests.release('bc');
  expect([...requests.holding.keys()]).toEqual(['d', 'c']);
});

test('a key that a request names twice is one latch', async () => {
  const requests = new Requests();
  requests.start('first', 'aa');
  requests.start('second', 'a');
  await settle();
  await requests.release('first');
  expect([...requests.holding.keys()]).toEqual(['second']);
});

test('requests never deadlock, and no two hold the same key, in whatever order they name their keys', async () => {
  const latches = new Latches();
  const held = new Set<string>();
  let random = 1;
  const draw = (bound: number): number => (random = (random * 48_271) % 2_147_483_647) % bound;
  const request = async (): Promise<void> => {
    const keys = Array.from({ length: 1 + draw(4) }, () => 'abcdef'[draw(6)]!);
    const release = await latches.acquire(keys.map(bytesOf));
    for (const key of new Set(keys)) {
      if (held.has(key)) throw new Error(`two requests hold ${key}`);
      held.add(key);
    }
    for (let turns = draw(5); turns > 0; turns--) await Promise.resolve();
    for (const key of keys) held.delete(key);
    release();
  };
  await Promise.all(Array.from({ length: 1_000 }, request));
  expect(held.size).toBe(0);
  expect((latches as unknown as { tails: Map<string, unknown> }).tails.size).toBe(0);
});
