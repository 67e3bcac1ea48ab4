/**
 * Goal: a reader gets each change once, whatever happens in the middle of a poll. Method: a store in memory, and a
 * reader that calls its handlers directly.
 */
import { MemoryStore } from '#cluster/transactions/memory-store';
import { bytesOf, textOf } from '#kit/bytes';
import { type ChangesResponse, CommitRequest, Op, PrewriteRequest } from '#kit/wire/kvrpc';

import { callsWithChanges } from './change-calls';
import { ChangeReader } from './change-reader';

class Feed {
  private clock = 0n;
  readonly timestamp = async () => ++this.clock;
  calls: ReturnType<typeof callsWithChanges>;
  afterPage = async (_: ChangesResponse): Promise<void> => undefined;
  /** The keys of each transaction that the reader has got. */
  readonly transactions: string[] = [];
  private readonly reader: ChangeReader;

  constructor(readonly store: MemoryStore) {
    this.calls = callsWithChanges(store, this);
    const region = store.regions[0]!;
    const send = async (_method: string, _key: Uint8Array, request: (...place: unknown[]) => never) => {
      const response = await this.calls.kvChanges(request(undefined, region));
      await this.afterPage(response);
      return { kind: 'answered', response, region };
    };
    this.reader = new ChangeReader({
      requests: { regionOf: async () => region, send: send as never },
      runtime: { now: () => 0 },
      feedId: 1,
      range: {},
      from: 0n,
      skipsCopies: false,
      safePoint: async () => 0n,
      expiredLocks: { end: async () => undefined },
      lockTtlMs: 3_000,
    });
  }

  /** @param names each character is a key */
  async prewrite(names: string, fields: Partial<PrewriteRequest>, bytes = 1): Promise<void> {
    const mutations = [...names].map((name) => ({ op: Op.Put, key: bytesOf(name), value: new Uint8Array(bytes) }));
    const request = { mutations, primaryLock: mutations[0]!.key, startVersion: await this.timestamp(), ...fields };
    await this.calls.kvPrewrite(PrewriteRequest.create(request));
  }

  async poll(): Promise<void> {
    for (const { changes } of (await this.reader.next()).transactions)
      this.transactions.push(changes.map(({ key }) => textOf(key)).join(''));
  }
}

test('a new leader with an earlier resolved timestamp, between two pages, repeats no change', async () => {
  const feed = new Feed(await MemoryStore.started());
  const startVersion = await feed.timestamp();
  await feed.prewrite('ab', { tryOnePc: true }, 3_000_000);
  feed.afterPage = async () => {
    feed.afterPage = async () => undefined;
    await feed.prewrite('z', { startVersion });
    feed.calls = callsWithChanges(feed.store, feed);
  };
  await feed.poll();
  const commitVersion = await feed.timestamp();
  await feed.calls.kvCommit(CommitRequest.create({ startVersion, commitVersion, keys: [bytesOf('z')] }));
  await feed.poll();
  expect(feed.transactions).toEqual(['ab', 'z']);
});

test('a commit between the snapshot of a poll and its answer is delivered', async () => {
  const feed = new Feed(await MemoryStore.started());
  await feed.poll();
  const execute = feed.store.execute.bind(feed.store);
  jest.spyOn(feed.store, 'execute').mockImplementationOnce(async (command) => {
    const answer = await execute(command);
    await feed.prewrite('a', { tryOnePc: true });
    return answer;
  });
  await feed.poll();
  await feed.poll();
  expect(feed.transactions).toEqual(['a']);
});
