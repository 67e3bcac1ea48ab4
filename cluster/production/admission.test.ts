import { bytesOf } from '#kit/bytes';
import { CommitRequest, CommitResponse, Op, PrewriteRequest, RawPutRequest } from '#kit/wire/kvrpc';

import { withAdmission } from './admission';

const LOST_REGION = 99;
const MIB = new Uint8Array(1024 * 1024);

/** A store whose writes wait until the test ends them. */
function stuckStore() {
  const waiting: { resolve: (response: never) => void; reject: (error: Error) => void }[] = [];
  const wait = () => new Promise<never>((resolve, reject) => waiting.push({ resolve, reject }));
  const calls = withAdmission(
    { rawPut: wait, kvPrewrite: wait, kvCommit: async () => CommitResponse.create() },
    { leaderTerm: (regionId) => (regionId === LOST_REGION ? undefined : 5) },
  );
  const put = (regionId: number, value = MIB) =>
    calls.rawPut!({ ...RawPutRequest.create({ context: { regionId } }), value });
  /** Sends many requests. @returns how many of them were admitted */
  const flood = (count: number, send: () => Promise<unknown>): number => {
    const before = waiting.length;
    for (let i = 0; i < count; i++) send().catch(() => undefined);
    return waiting.length - before;
  };
  return { calls, waiting, put, flood };
}

test('a stuck region takes half of the free bytes, and then refuses with an error that clients retry', async () => {
  const { put, flood } = stuckStore();
  expect([1, 2, 3].map((regionId) => flood(200, () => put(regionId)))).toEqual([48, 24, 12]);
  expect(await put(1)).toMatchObject({ regionError: { staleCommand: {} } });
});

test('the values of prewrites count, and they do not keep a commit out', async () => {
  const { calls, flood } = stuckStore();
  const context = { regionId: 1 };
  const prewrite = PrewriteRequest.create({ context, mutations: [{ op: Op.Put, key: bytesOf('k'), value: MIB }] });
  expect(flood(200, () => calls.kvPrewrite!(prewrite))).toBe(48);
  expect((await calls.kvCommit!(CommitRequest.create({ context }))).regionError).toBeUndefined();
});

test('requests without data have a limit, too', () => {
  const { put, flood } = stuckStore();
  expect(flood(20_000, () => put(1, new Uint8Array(0)))).toBe(16_384);
});

test('a request frees its bytes whether it is answered or fails', async () => {
  const { put, flood, waiting } = stuckStore();
  flood(200, () => put(1));
  waiting.forEach(({ resolve, reject }, i) => (i % 2 === 0 ? resolve({} as never) : reject(new Error('lost'))));
  await new Promise((resolve) => setImmediate(resolve));
  expect(flood(200, () => put(1))).toBe(48);
});

test('each region gets one request beyond the limit, up to twice the limit', () => {
  const { put, flood } = stuckStore();
  let regionId = 100;
  expect(flood(300, () => put(regionId++))).toBe(192);
});

test('a full store sends the clients of a region that it does not lead to the other stores', async () => {
  const { put, flood } = stuckStore();
  flood(200, () => put(LOST_REGION));
  expect(await put(LOST_REGION)).toMatchObject({ regionError: { notLeader: { regionId: LOST_REGION } } });
});
