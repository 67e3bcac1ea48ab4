import { putLock, putWrite } from '#labs/lab4a/mvcc';
import { bytesOf } from '#kit/bytes';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { WatchedEngine } from '#cluster/store/testing/watched-engine';

import { LatchedStore } from './latched-store';
import { Latches } from './latches';

const [a, b] = [bytesOf('a'), bytesOf('b')];

async function started() {
  const engine = await WatchedEngine.opened();
  const open = async () => ({
    reader: engine.snapshot(),
    write: (batch: WatchedEngine['writes'][0]['batch']) => engine.write(batch, { sync: true }),
  });
  return { engine, store: new LatchedStore(new Latches(), open) };
}

/** A read-modify-write request: it counts the records of a key, adds one, and returns the count. */
async function addRecord({ reader, batch, startTimestamp }: MvccTransaction, key: Uint8Array): Promise<number> {
  const records = reader.iterator('write');
  let found = 0;
  while ((await records.next()) !== undefined) found++;
  records.close();
  putWrite({ reader, batch, startTimestamp }, key, BigInt(found + 1), { kind: WriteKind.Put, startTimestamp });
  return found;
}

test('a request sees the writes of the one before it: its snapshot is opened after it has the latches', async () => {
  const { store, engine } = await started();
  const updates = Array.from({ length: 5 }, (_, i) =>
    store.update(BigInt(i), [a], (transaction) => addRecord(transaction, a)),
  );
  expect(await Promise.all(updates)).toEqual([0, 1, 2, 3, 4]);
  expect(engine.openSnapshots).toBe(0);
});

test('after an exception nothing is written, and the latches and the snapshot are released', async () => {
  const { store, engine } = await started();
  const failing = store.update(1n, [a], async (transaction) => {
    await addRecord(transaction, a);
    throw new Error('broken');
  });
  const next = store.update(2n, [a], (transaction) => addRecord(transaction, a));
  await expect(failing).rejects.toThrow('broken');
  expect(await next).toBe(0);
  expect(engine.openSnapshots).toBe(0);
});

test('the latches are also released if the snapshot cannot be opened or the batch cannot be written', async () => {
  const { engine } = await started();
  const failures = ['open', 'write'];
  const store = new LatchedStore(new Latches(), async () => {
    if (failures[0] === 'open') throw new Error(failures.shift());
    return {
      reader: engine.snapshot(),
      write: async () => {
        if (failures[0] === 'write') throw new Error(failures.shift());
      },
    };
  });
  const update = () => store.update(1n, [a], (transaction) => addRecord(transaction, a));
  await expect(update()).rejects.toThrow('open');
  await expect(update()).rejects.toThrow('write');
  expect(await update()).toBe(0);
  expect(engine.openSnapshots).toBe(0);
});

test('the response comes after the batch is durable', async () => {
  const { engine } = await started();
  const { promise: written, resolve: finish } = Promise.withResolvers<void>();
  const store = new LatchedStore(new Latches(), async () => ({ reader: engine.snapshot(), write: () => written }));
  let isAnswered = false;
  const answer = store.update(1n, [a], (transaction) => addRecord(transaction, a)).then(() => (isAnswered = true));
  await new Promise((resolve) => setImmediate(resolve));
  expect(isAnswered).toBe(false);
  finish();
  await answer;
});

test('a write without the latch of its key is refused, and the message names the key and what to do', async () => {
  const { store, engine } = await started();
  const lock = { primary: a, startTimestamp: 1n, ttlMs: 1, kind: WriteKind.Put };
  const write = async (transaction: MvccTransaction): Promise<void> => {
    putLock(transaction, a, lock);
    putLock(transaction, b, lock);
  };
  await expect(store.update(1n, [a], write)).rejects.toThrow(
    'a request writes lock/"b" without the latch of this key: it must be among the keys given to update()',
  );
  await expect(store.update(1n, [], write)).rejects.toThrow('it must be among the keys given to update()');
  await expect(store.read(1n, write)).rejects.toThrow(
    'a request writes lock/"a" without the latch of this key: read() is for requests that only read',
  );
  await store.update(1n, [b, a], write);
  expect(engine.writes).toHaveLength(1);
});

test('a read does not wait for latches', async () => {
  const { store } = await started();
  void store.update(1n, [a], () => new Promise(() => undefined));
  expect(await store.read(2n, async ({ startTimestamp }) => startTimestamp)).toBe(2n);
});

describe('a read whose snapshot is not known to be current', () => {
  const startedWith = async (confirm: () => Promise<void>) => {
    const engine = await WatchedEngine.opened();
    const open = async () => ({
      reader: engine.snapshot(),
      write: () => Promise.reject(new Error('a read writes nothing')),
      confirm,
    });
    return { engine, store: new LatchedStore(new Latches(), open) };
  };

  test('does not wait for the confirmation before it reads, but before it answers', async () => {
    let confirm = (): void => undefined;
    const { store } = await startedWith(() => new Promise((resolve) => (confirm = resolve)));
    const events: string[] = [];
    const answer = store.read(1n, async () => void events.push('read')).then(() => events.push('answered'));
    await new Promise((resolve) => setImmediate(resolve));
    events.push('confirmed');
    confirm();
    await answer;
    expect(events).toEqual(['read', 'confirmed', 'answered']);
  });

  test('has no answer if it was not current, and closes the snapshot', async () => {
    const { store, engine } = await startedWith(() => Promise.reject(new Error('another store leads')));
    await expect(store.read(1n, async () => 'old')).rejects.toThrow('another store leads');
    expect(engine.openSnapshots).toBe(0);
  });
});
