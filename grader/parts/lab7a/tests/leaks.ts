/** An engine can give back space in a quiet run, and still lose some at each restart or with each snapshot. */
import type { EngineSnapshot, WriteOperation } from '#kit/engine';
import { gradedTest } from '#grader/catalogue/define-test';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';

import { EngineStore } from './scenarios/engine-store';
import { CallKinds } from './scenarios/model/call-kinds';
import { DataSet } from './data-set';
import { ABOUT, drawsOf } from './rounds';

const [KEYS, KEY_BYTES, VALUE_BYTES, BATCH_SIZE, ROUNDS] = [160, 8, 256, 16, 16];
/** Many designs store such a value apart from the others. */
const LARGE_VALUE_BYTES = 8000;
const LIVE_BYTES = KEYS * (KEY_BYTES + VALUE_BYTES) + LARGE_VALUE_BYTES;
const SPACE_MAX = 12;

/** Writes a batch with sync, and does something around it. */
type Write = (batch: WriteOperation[], number: number) => Promise<void>;

async function overwrite(context: ScenarioContext, circumstances: string, writer: (store: EngineStore) => Write) {
  const store = new EngineStore(context, 16 * 1024);
  const data = new DataSet(store, KEY_BYTES, VALUE_BYTES);
  const write = writer(store);
  await store.start();
  for (let number = 0; number < (ROUNDS * KEYS) / BATCH_SIZE; number++) {
    const batch = Array.from({ length: BATCH_SIZE }, (_, i) => data.put((number * BATCH_SIZE + i) % KEYS));
    if (number % 2 === 0) batch.push(data.put(KEYS, LARGE_VALUE_BYTES));
    else if (number % 4 === 1) batch.push(data.delete(KEYS));
    await write(batch, number);
    const { bytesUsed } = store.directory;
    check(bytesUsed <= SPACE_MAX * LIVE_BYTES, 'space amplification', () => {
      const files = store.directory.list();
      return (
        `${circumstances}, the files have grown to ${bytesUsed} bytes after ${number + 1} batches. Expected at most ` +
        `${SPACE_MAX} times the ${LIVE_BYTES} live bytes. The number of files is ${files.length}.`
      );
    });
  }
  await data.checkAllKeys();
}

/** Some snapshot is always open, but none for long. Its cursor and its reads end in all possible ways. */
function withSnapshots(store: EngineStore): Write {
  let previous: EngineSnapshot | undefined;
  return async (batch, number) => {
    const snapshot = store.engine.snapshot();
    const iterator = snapshot.iterator('default', { isDescending: number % 2 === 0 });
    await iterator.next();
    if (number % 3 === 0) iterator.close();
    const written = store.engine.write(batch, { sync: true });
    const reads = Promise.allSettled([previous?.get('default', batch[0]!.key), previous?.iterator('default').next()]);
    previous?.close();
    previous = snapshot;
    await Promise.all([written, reads]);
  };
}

/** The engine never lives for long, and often crashes in the middle of a compaction. */
function withRestarts(context: ScenarioContext, store: EngineStore): Write {
  const kinds = new CallKinds();
  return async (batch, number) => {
    const draws = drawsOf(context, number);
    const write = (): Promise<void> => store.engine.write(batch, { sync: true });
    await store.during(
      number,
      (about, call) => (kinds.shouldHit(draws, about, 'work') ? { kind: 'process exit', call } : undefined),
      write,
    );
    if (!store.node.isUp) await store.start().then(write);
    if (number % 4 !== 3) return;
    if (number % 8 === 3) await store.close();
    store.crash();
    await store.start();
  };
}

/** What happens to a snapshot that is taken at the start of a round, with the words for a failure. */
const SNAPSHOTS = { none: '', closes: ', each with a snapshot', crashes: ', with crashes while snapshots are open' };

/**
 * In each round, new keys with values of another size replace all old ones. An engine may keep everything while a
 * snapshot is open, and need not shrink its files later. So with snapshots, the first rounds can raise the limit.
 */
async function replaceAll(context: ScenarioContext, snapshots: keyof typeof SNAPSHOTS): Promise<void> {
  const hasSnapshots = snapshots !== 'none';
  const store = new EngineStore(context, 16 * 1024);
  const data = new DataSet(store, KEY_BYTES, VALUE_BYTES);
  const lengths = [VALUE_BYTES, 3000, 700, LARGE_VALUE_BYTES];
  let bytesMax = SPACE_MAX * LIVE_BYTES;
  await store.start();
  for (let round = 0; round < 2 * ROUNDS; round++) {
    // An engine may remove its garbage lazily, so it gets a round without a snapshot after each crash.
    const crashes = snapshots === 'crashes' && round % 2 === 0;
    const snapshot = snapshots === 'closes' || crashes ? store.engine.snapshot() : undefined;
    const length = lengths[round % lengths.length]!;
    const write = async (batch: WriteOperation[]): Promise<void> => {
      await store.engine.write(batch, { sync: true });
      const { bytesUsed } = store.directory;
      if (hasSnapshots && round <= lengths.length) bytesMax = Math.max(bytesMax, 2 * bytesUsed);
      const message = (): string =>
        `In round ${round + 1} of replacing all keys${SNAPSHOTS[snapshots]}, the files have ` +
        `grown to ${bytesUsed} bytes. Expected at most ${bytesMax}, because only ${LIVE_BYTES} bytes are live.`;
      check(bytesUsed <= bytesMax, 'space amplification', message);
    };
    await write(data.numbers.map((key) => data.delete(key)));
    const count = Math.floor(LIVE_BYTES / 4 / (KEY_BYTES + length));
    for (let i = 0; i < 4; i++) await write(Array.from({ length: count }, () => data.put(data.puts, length)));
    if (crashes) {
      store.crash();
      await store.start();
    } else snapshot?.close();
  }
  await data.checkAllKeys();
}

export const leaks = gradedTest('lab7a', 'leaks', {
  ...ABOUT,
  title: 'The space of old values comes back, even if snapshots overlap or the engine restarts all the time',
  points: 5,
  seeds: 1,
  references: 'Athanassoulis et al., Designing Access Methods: The RUM Conjecture (2016)',
  docsAnchor: 'space',
  faults: ['process exit'],
  maxMilliseconds: 600_000,
  async run(context) {
    await context.part(() => overwrite(context, 'With snapshots that overlap', withSnapshots));
    await context.part(() => overwrite(context, 'With many restarts', (store) => withRestarts(context, store)));
    for (const snapshots of ['none', 'closes', 'crashes'] as const)
      await context.part(() => replaceAll(context, snapshots));
  },
});
