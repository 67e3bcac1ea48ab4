/**
 * Goal: a prewrite returns a commit timestamp only if the store has recorded it. Method: prewrites on one store in
 * memory, with a scripted scheduler.
 */
import { TypeKVError } from '#kit/errors';
import { bytesOf } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import { Op, PrewriteRequest, ScanLockRequest } from '#kit/wire/kvrpc';

import { MemoryStore } from './memory-store';
import { SafePointGuard } from './safe-point-guard';
import { transactionCalls } from './transaction-service';

const PROTOCOLS = [{ tryOnePc: true }, { useAsyncCommit: true }];

/** @param timestamps the scheduler's answers, one per call */
async function started(...timestamps: readonly (bigint | Error)[]) {
  const store = await MemoryStore.started();
  const answers = [...timestamps];
  const timestamp = async (): Promise<bigint> => {
    const answer = answers.shift()!;
    if (answer instanceof Error) throw answer;
    return answer;
  };
  const calls = transactionCalls(store, { timestamp });
  const prewrite = async (keys: string, some: Partial<PrewriteRequest>) => {
    const mutations = [...keys].map((key) => ({ op: Op.Put, key: bytesOf(key), value: bytesOf('v') }));
    const request = { mutations, primaryLock: bytesOf('a'), startVersion: 5n, lockTtl: 9, ...some };
    const { errors, onePcCommitTs, minCommitTs } = await calls.kvPrewrite(PrewriteRequest.create(request));
    expect(errors).toEqual([]);
    return some.tryOnePc === true ? onePcCommitTs : minCommitTs;
  };
  return { store, prewrite };
}

test.each(PROTOCOLS)('%j: the timestamp is that of the scheduler', async (protocol) => {
  const { prewrite } = await started(7n);
  expect(await prewrite('ab', protocol)).toBe(7n);
});

test.each([new Unavailable('no answer'), new TypeKVError('InvalidArgument', 'scheduler: not bootstrapped'), 5n, 4n])(
  'if the scheduler answers with %s, the transaction from 5 on is locked for two phases',
  async (answer) => {
    for (const protocol of PROTOCOLS) {
      const { prewrite, store } = await started(answer, 9n);
      expect(await prewrite('ab', protocol)).toBe(0n);
      expect(await store.records('lock')).toHaveLength(2);
      expect(await store.records('write')).toEqual([]);
      // One key already has an ordinary lock, so a later prewrite that includes it must also return 0.
      expect(await prewrite('abc', protocol)).toBe(0n);
      expect(await store.records('write')).toEqual([]);
    }
  },
);

test('a repeated prewrite answers with the greatest minimum of its keys', async () => {
  const { prewrite } = await started(7n, 8n, 9n);
  expect(await prewrite('ab', { useAsyncCommit: true })).toBe(7n);
  expect(await prewrite('ab', { useAsyncCommit: true })).toBe(7n);
  expect(await prewrite('abc', { useAsyncCommit: true })).toBe(9n);
});

test.each(PROTOCOLS)('%j: no timestamp is chosen above the maximum of the request', async (protocol) => {
  const { prewrite, store } = await started(7n, 8n);
  expect(await prewrite('a', { ...protocol, maxCommitTs: 7n })).toBe(7n);
  expect(await prewrite('b', { ...protocol, maxCommitTs: 7n })).toBe(0n);
  expect(await store.records('lock')).toContainEqual(expect.stringContaining('"b"'));
});

test.each(PROTOCOLS)('%j: a timestamp from before a new term is not used', async (protocol) => {
  const { prewrite, store } = await started(7n, 20n);
  const chosen = prewrite('a', protocol);
  store.term += 2;
  expect(await chosen).toBe(20n);
});

test.each(PROTOCOLS)('%j: a timestamp from before the election in the same term is not used', async (protocol) => {
  const { prewrite, store } = await started(7n, 20n);
  jest.spyOn(store, 'leaderTerm').mockReturnValueOnce(undefined as never);
  expect(await prewrite('a', protocol)).toBe(20n);
});

test('the scan of a collector finds the locks of a prewrite that has requested its timestamp earlier', async () => {
  const store = await MemoryStore.started();
  const timestamp = () => new Promise<bigint>((resolve) => setImmediate(resolve, 7n));
  const safePoint = new SafePointGuard({ gcSafePoint: async () => 0n });
  const calls = transactionCalls(store, { timestamp }, { safePoint });
  const mutations = [{ op: Op.Put, key: bytesOf('a'), value: bytesOf('v') }];
  const request = { mutations, primaryLock: bytesOf('a'), startVersion: 5n, useAsyncCommit: true };
  const prewritten = calls.kvPrewrite(PrewriteRequest.create(request));
  const { locks } = await calls.kvScanLock(ScanLockRequest.create({ maxVersion: 10n }));
  expect(locks).toMatchObject([{ minCommitTs: 7n }]);
  await prewritten;
});
