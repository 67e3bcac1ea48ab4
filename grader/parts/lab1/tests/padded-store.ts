/**
 * The store of lab1's tests. In a seed with padding, it has served many requests before the case begins, many of its
 * readers are still open, and the batches of the case have many other operations. No right answer changes.
 */
import type { RawNode } from '#cluster/raw-node';
import {
  type RawService,
  type RawStore,
  makeRawNode,
  rawService,
  tracedNode,
} from '#grader/parts/scenarios/store/raw-store';
import { deleteOf } from '#grader/parts/scenarios/store/padded-writes';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, among, padding } from '#harness/scenario/padding';
import type { ModuleScope } from '#harness/simulation/code-source';
import { bytesOf } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, WriteBatch, WriteOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import type { Storage } from '#kit/storage';

/**
 * Creates a store that runs lab1, without starting it.
 * @param usesAllRequests whether the earlier requests go through the raw API. Otherwise they use only the storage, so
 *   that a bug in one request costs no test of another
 */
export function paddedStore(context: ScenarioContext, { usesAllRequests = false } = {}): RawStore {
  let isRestart = false;
  return context.store(async ({ engine }, code) => {
    const node = paddedNode(context, code, engine, isRestart, usesAllRequests);
    isRestart = true;
    await node.start();
    return node;
  });
}

/** Starts a store that does not crash. */
export async function startedNode(context: ScenarioContext): Promise<{ store: RawStore; node: RawNode }> {
  const store = paddedStore(context);
  await store.start();
  return { store, node: tracedNode(context, store) };
}

/** Each padded batch takes milliseconds, so only the first batches of a case are padded. */
const PADDED_BATCHES_MAX = 10;

/**
 * Creates a node, without starting it. The earlier requests are a part of its start.
 * @param isRestart there is no padding after a restart, because the earlier requests assume an empty disk
 */
export function paddedNode(
  context: ScenarioContext,
  code: ModuleScope,
  engine: Engine,
  isRestart: boolean,
  usesAllRequests = false,
): RawService {
  const count = isRestart ? 0 : padding(context, 'other operations in a batch', MANY);
  if (count === 0) return rawService(makeRawNode(code, engine));

  // The earlier requests leave no data. So an engine in memory can serve them, which adds no events to the trace.
  let current = engine;
  const switched = Object.freeze<Engine>({
    open: () => engine.open(),
    close: () => engine.close(),
    write: (batch, options) => current.write(batch, options),
    snapshot: () => current.snapshot(),
  });
  const node = makeRawNode(code, switched);
  const start = async (): Promise<void> => {
    await node.start();
    const scratch = new MemEngine();
    await scratch.open();
    current = scratch;
    await serveEarlierRequests(node, padding(context, 'earlier requests of each kind', MANY), usesAllRequests);
    current = engine;
    context.simulation.reportProgress();
  };
  const others = otherOperations(count);
  let batches = 0;
  const padded = (batch: WriteBatch): WriteBatch =>
    batch.length === 0 || ++batches > PADDED_BATCHES_MAX
      ? batch
      : among(batch, others, batch.length > 1 ? 'between' : 'before');
  const storage: Storage = {
    start,
    stop: () => node.stop(),
    write: (batch) => node.storage.write(padded(batch)),
    reader: () => node.storage.reader(),
  };
  return rawService({
    storage: storage as RawNode['storage'],
    start,
    stop: () => node.stop(),
    rawGet: (request) => node.rawGet(request),
    rawPut: (request) => node.rawPut(request),
    rawDelete: (request) => node.rawDelete(request),
    rawScan: (request) => node.rawScan(request),
  });
}

const OTHER = bytesOf('other');

function otherPut(i: number, value = OTHER.slice()): WriteOperation & { readonly type: 'put' } {
  const key = new Uint8Array(OTHER.length + 2);
  key.set(OTHER);
  key.set([i >> 8, i], OTHER.length);
  return { type: 'put', cf: COLUMN_FAMILIES[i % COLUMN_FAMILIES.length]!, key, value };
}

/** Puts and deletes that leave no key. The first value has a kilobyte for each operation. */
function otherOperations(count: number): WriteBatch {
  const large = otherPut(0, new Uint8Array(1_024 * count));
  return [large, ...Array.from({ length: count }, (_, i) => deleteOf(otherPut(i)))];
}

/** The test may belong to an earlier task than a kind of call. So the first error only ends that kind. */
async function serveEarlierRequests(node: RawNode, count: number, usesAllRequests: boolean): Promise<void> {
  const puts = Array.from({ length: count }, (_, i) => otherPut(i));
  const forEach = async (request: (put: (typeof puts)[number]) => unknown): Promise<void> => {
    try {
      for (const put of puts) await request(put);
    } catch {
      // The cases themselves report such an error.
    }
  };
  if (usesAllRequests) await forEach(({ cf, key, value }) => node.rawPut({ cf, key, value }));
  else await forEach((put) => node.storage.write([put]));
  await forEach(() => node.storage.reader());
  if (usesAllRequests) {
    await forEach(({ cf, key }) => node.rawGet({ cf, key }));
    await forEach(({ cf, key }) => node.rawScan({ cf, startKey: key, limit: 1 }));
    await forEach(({ cf, key }) => node.rawDelete({ cf, key }));
  }
  await node.storage.write(puts.map(deleteOf));
}
