/**
 * Goal: a compare-and-swap that follows the recipe of cluster/services/README.md is atomic. Method: run the example on
 * three stores in the simulation. Each precaution of the recipe is also removed once, to show that a test needs it.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { transformSync } from '@swc/core';

import { KvService, RegionAccess } from '#cluster/store/service/kv-service';
import { PROJECT_ROOT } from '#grader/root';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { bytesOf } from '#kit/bytes';

const RECIPE = readFileSync(join(PROJECT_ROOT, 'docs', 'examples', 'latched-kv-service.ts'), 'utf8');

interface Service extends Pick<KvService, 'rawPut' | 'rawDelete'> {
  rawCompareAndSwap(request: object): Promise<{ swapped: boolean }>;
}

function loadService(code: string): new (service: KvService, regions: RegionAccess) => Service {
  const compiled = transformSync(code, {
    jsc: { parser: { syntax: 'typescript' }, target: 'es2022' },
    module: { type: 'commonjs' },
  });
  const exports = {} as { LatchedKvService: ReturnType<typeof loadService> };
  (new Function('exports', 'require', compiled.code) as (...values: unknown[]) => void)(exports, require);
  return exports.LatchedKvService;
}

const REQUEST = { context: undefined, cf: 'default', key: bytesOf('k') };

/** Three stores with the service. Store 1 leads, and the key has the value `old`. */
async function startStores(code: string) {
  const stores = await SteppedStores.withLeader(3, { profile: 'production' });
  await stores.put(7, 'k', 'old');
  const LatchedKvService = loadService(code);
  const regions = [1, 2].map((id) => new RegionAccess(stores.store(id)));
  const [first, second] = regions.map((access, i) => new LatchedKvService(new KvService(stores.store(i + 1)), access));

  /** Starts a swap on store 1, and holds it between its snapshot and its write. */
  async function startSlowSwap(): Promise<{ winners: Promise<string[]>; resume: () => void }> {
    const { promise: resumed, resolve: resume } = Promise.withResolvers<void>();
    const snapshot = regions[0]!.snapshot.bind(regions[0]);
    jest.spyOn(regions[0]!, 'snapshot').mockImplementationOnce((header) => snapshot(header).finally(() => resumed));
    const winners = swapAll(first!, ['slow']);
    await stores.settle();
    return { winners, resume };
  }

  return { stores, first: first!, second: second!, startSlowSwap };
}

/** Tries to replace `old` with each value, all at once. Returns the values whose swap has succeeded. */
async function swapAll(service: Service, values: readonly string[]): Promise<string[]> {
  const responses = await Promise.all(
    values.map((value) => service.rawCompareAndSwap({ ...REQUEST, expected: bytesOf('old'), value: bytesOf(value) })),
  );
  return values.filter((_, i) => responses[i]!.swapped);
}

function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, i) => String(i));
}

/** The values of the swaps that have succeeded, and the data of the leader at the end. */
interface Outcome {
  readonly winners: readonly string[];
  readonly data: readonly string[];
}

async function raceSwaps(code: string): Promise<Outcome> {
  const { stores, first } = await startStores(code);
  const winners = await stores.complete(swapAll(first, numbers(20)));
  return { winners, data: await stores.data(1) };
}

/** A blind write and 19 swaps arrive while the first swap is between its read and its write. */
async function raceWrite(code: string, method: 'rawPut' | 'rawDelete'): Promise<Outcome> {
  const { stores, first, startSlowSwap } = await startStores(code);
  const slow = await startSlowSwap();
  const written = first[method]({ ...REQUEST, value: bytesOf('put') });
  const others = swapAll(first, numbers(19));
  await stores.settle();
  slow.resume();
  const [winners] = await stores.complete(Promise.all([Promise.all([slow.winners, others]), written]));
  return { winners: winners.flat(), data: await stores.data(1) };
}

/** Between the read and the write of the first swap, store 2 leads and gets 19 swaps. Then store 1 leads again. */
async function raceLeaders(code: string): Promise<Outcome> {
  const { stores, second, startSlowSwap } = await startStores(code);
  const slow = await startSlowSwap();
  await stores.elect(2);
  const winners = await stores.complete(swapAll(second, numbers(19)));
  await stores.elect(1);
  slow.resume();
  return { winners: [...winners, ...(await stores.complete(slow.winners))], data: await stores.data(1) };
}

describe('with the recipe, exactly one of 20 concurrent swaps succeeds', () => {
  test('on one leader', async () => {
    expect(await raceSwaps(RECIPE)).toEqual({ winners: ['0'], data: ['default/k=0'] });
  });

  test('and a concurrent put or delete is not lost', async () => {
    expect(await raceWrite(RECIPE, 'rawPut')).toEqual({ winners: ['slow'], data: ['default/k=put'] });
    expect(await raceWrite(RECIPE, 'rawDelete')).toEqual({ winners: ['slow'], data: [] });
  });

  test('across two changes of the leader', async () => {
    expect(await raceLeaders(RECIPE)).toEqual({ winners: ['0'], data: ['default/k=0'] });
  });
});

describe('the recipe needs each of its precautions', () => {
  test('a get and a put without a latch let all 20 swaps succeed', async () => {
    expect((await raceSwaps(RECIPE.replace('acquire([key]', 'acquire([]'))).winners).toHaveLength(20);
  });

  test('a put without a latch is lost', async () => {
    const code = RECIPE.replace('this.latched(request.key,', 'this.latched(new Uint8Array(),');
    expect((await raceWrite(code, 'rawPut')).data).toEqual(['default/k=slow']);
  });

  test('without the term, a swap succeeds on each leader', async () => {
    expect((await raceLeaders(RECIPE.replace('{ ...header, term }', 'header'))).winners).toEqual(['0', 'slow']);
  });
});
