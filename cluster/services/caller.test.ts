/**
 * Goal: no queue of a store keeps a request whose caller has left, and the requests behind it continue. Method: the
 * first request blocks a queue, and the test decides when the callers of the others leave.
 */
import { callsWithChanges } from '#cluster/changes/change-calls';
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { LargeCommands } from '#cluster/production/writes/large-commands';
import { Latches } from '#cluster/transactions/latches';
import { MemoryStore } from '#cluster/transactions/memory-store';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { bytesOf } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import { ChangesRequest, GetRequest, Op, PrewriteRequest, ScanRequest } from '#kit/wire/kvrpc';

class FakeCaller {
  hasLeft = false;
  readonly listeners = new Set<() => void>();

  onLeave(listener: () => void) {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  leave() {
    this.hasLeft = true;
    for (const listener of this.listeners) listener();
  }
}

const settle = () => new Promise((resolve) => setImmediate(resolve));

function gate() {
  let open = (): void => undefined;
  return { opened: new Promise<void>((resolve) => (open = resolve)), open };
}

test('requests that wait for a latch or at the read barrier end with their caller, and write nothing', async () => {
  const store = await MemoryStore.started();
  const { opened, open } = gate();
  const calls = transactionCalls(store, { timestamp: () => opened.then(() => 7n) });
  const prewrite = (keys: string, startVersion: bigint) => {
    const mutations = [...keys].map((key) => ({ op: Op.Put, key: bytesOf(key), value: bytesOf('v') }));
    return PrewriteRequest.create({ mutations, primaryLock: bytesOf('a'), startVersion, tryOnePc: true });
  };
  const first = calls.kvPrewrite(prewrite('a', 5n));
  const caller = new FakeCaller();
  const waiting = Promise.allSettled([
    calls.kvPrewrite(prewrite('ab', 6n), caller),
    calls.kvGet(GetRequest.create({ key: bytesOf('a'), version: 9n }), caller),
    calls.kvScan(ScanRequest.create({ limit: 1, version: 9n }), caller),
  ]);
  await settle();
  caller.leave();
  expect(await waiting).toEqual(Array(3).fill({ status: 'rejected', reason: expect.any(Unavailable) }));
  expect(await calls.kvGet(GetRequest.create({ key: bytesOf('b'), version: 9n }))).toMatchObject({ notFound: true });
  open();
  await first;
  expect(await store.records('write', 'lock')).toEqual([expect.stringContaining('"a"')]);
});

test('a request that leaves the queues of latches passes on only the latches that it was first for', async () => {
  const latches = new Latches();
  const caller = new FakeCaller();
  const started: string[] = [];
  const release = await latches.acquire([bytesOf('a')]);
  const dropped = latches.acquire([bytesOf('a'), bytesOf('b')], { caller });
  for (const key of 'ab') void latches.acquire([bytesOf(key)]).then(() => started.push(key));
  caller.leave();
  await expect(dropped).rejects.toThrow(Unavailable);
  await settle();
  expect(started).toEqual(['b']);
  release();
  await settle();
  expect(started).toEqual(['b', 'a']);
});

test('a request that has got its latches keeps them when its caller leaves', async () => {
  const latches = new Latches();
  const caller = new FakeCaller();
  const release = await latches.acquire([bytesOf('a')]);
  const second = latches.acquire([bytesOf('a')], { caller });
  release();
  await second;
  expect(caller.listeners.size).toBe(0);
});

test('a large command whose caller has left never starts, and a smaller one takes its place', async () => {
  const commands = new LargeCommands(10, new VirtualClock());
  const caller = new FakeCaller();
  const started: number[] = [];
  const run = (bytes: number, own?: FakeCaller) => {
    const start = () => {
      started.push(bytes);
      return gate().opened;
    };
    return commands.run(bytes, start, own);
  };
  void run(6);
  const dropped = run(9, caller);
  void run(4);
  caller.leave();
  await expect(dropped).rejects.toThrow(Unavailable);
  expect(started).toEqual([6, 4]);
});

test('a change feed skips a request whose caller has left, and answers its retry from the same session', async () => {
  const { opened, open } = gate();
  const timestamp = jest.fn(() => opened.then(() => 9n));
  const calls = callsWithChanges(await MemoryStore.started(), { timestamp });
  const request = ChangesRequest.create({ feedId: 1, fromVersion: 1n });
  const caller = new FakeCaller();
  const answers = Promise.allSettled([undefined, caller, undefined].map((own) => calls.kvChanges(request, own)));
  caller.leave();
  open();
  expect((await answers).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect(timestamp).toHaveBeenCalledTimes(2);
});
