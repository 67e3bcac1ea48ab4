import type { RawNode } from '#cluster/raw-node';
import { DiskMeter } from '#grader/parts/scenarios/meters/disk-meter';
import type { Counts } from '#grader/costs/units';
import { VALUE, type Workload, defineWorkloads, numberedKeys, rowKey } from '#grader/costs/workload';
import { deleteOperation, putOperation } from '#grader/parts/scenarios/store/commands';
import { makeRawNode } from '#grader/parts/scenarios/store/raw-store';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { bytesOf } from '#kit/bytes';
import { retention } from '#grader/costs/retention/retention';
import { MeteredStore } from '#grader/parts/scenarios/meters/metered-store';

const KEYS = numberedKeys(rowKey('k'), 20);

interface MeteredNode {
  readonly store: SimulatedNode<RawNode>;
  readonly node: RawNode;
  readonly meter: DiskMeter;
}

/** The store has `KEYS`, and `size` keys before them, after them and in another column family. */
function onStore(use: (store: MeteredNode) => Promise<Counts>) {
  return async (context: ScenarioContext, size: number): Promise<Counts> => {
    const meter = new DiskMeter(context.simulation);
    const store = context.store(async ({ engine }, code) => {
      const node = makeRawNode(code, meter.watch(engine));
      await node.start();
      return node;
    });
    await store.start();
    const node = store.service!;
    await node.storage.write([
      ...KEYS.map((key) => putOperation(key, VALUE)),
      ...[...numberedKeys(rowKey('a'), size), ...numberedKeys(rowKey('z'), size)].map((key) =>
        putOperation(key, 'other'),
      ),
      ...numberedKeys(rowKey('k'), size).map((key) => putOperation(key, 'other', 'write')),
    ]);
    return use({ store, node, meter });
  };
}

const get = (node: RawNode, key: string): Promise<unknown> => node.rawGet({ cf: '', key: bytesOf(key) });
const remove = (node: RawNode, key: string): Promise<unknown> => node.rawDelete({ cf: '', key: bytesOf(key) });
const put = (node: RawNode, key: string): Promise<unknown> =>
  node.rawPut({ cf: '', key: bytesOf(key), value: bytesOf(VALUE.toUpperCase()) });
const scan = (node: RawNode, start: string, limit: number, cf = ''): Promise<unknown> =>
  node.rawScan({ cf, startKey: bytesOf(start), limit });

const unrelated = 'other keys';
const STORAGE = 'docs/lab1.md#the-storage';
const REQUESTS = 'docs/lab1.md#requests';
const SCANS = 'docs/lab1.md#scans';

/** One sync at a start or a stop does no harm. */
const ONCE = { syncs: Infinity, 'batches written': Infinity };

/** Each entry that is returned is one record of the engine, so all designs read about the same. */
const EACH_ONCE = { 'records read': 1.8, 'bytes read': 1.8 };

export const workloads: readonly Workload[] = defineWorkloads('lab1', {
  start: {
    function: 'StandaloneStorage.start',
    work: 'one start',
    unrelated,
    docs: STORAGE,
    factors: ONCE,
    run: onStore(({ store, meter }) => {
      store.crash();
      return meter.count(() => store.start());
    }),
  },
  stop: {
    function: 'StandaloneStorage.stop',
    work: 'one stop',
    unrelated,
    docs: STORAGE,
    factors: ONCE,
    run: onStore(({ node, meter }) => meter.count(() => node.stop())),
  },
  batch: {
    function: 'StandaloneStorage.write',
    work: 'a batch of 20 puts and 20 deletes',
    unrelated,
    docs: STORAGE,
    run: onStore(({ node, meter }) => {
      const puts = KEYS.map((key, i) => putOperation(`new ${key}`, VALUE, i % 2 === 0 ? 'default' : 'lock'));
      return meter.count(() => node.storage.write([...puts, ...KEYS.map((key) => deleteOperation(key))]));
    }),
  },
  'concurrent-batches': {
    function: 'StandaloneStorage.write',
    work: 'batches with different keys',
    docs: STORAGE,
    run: onStore(({ node, meter }) => meter.countConcurrent((i) => node.storage.write([putOperation(KEYS[i]!, '1')]))),
  },
  get: {
    function: 'rawGet',
    work: '10 gets, half of them of missing keys',
    unrelated,
    docs: REQUESTS,
    factors: EACH_ONCE,
    run: onStore(({ node, meter }) =>
      meter.count(...KEYS.slice(0, 10).map((key, i) => () => get(node, i % 2 === 0 ? key : `${key}?`))),
    ),
  },
  put: {
    function: 'rawPut',
    work: '10 puts',
    unrelated,
    docs: REQUESTS,
    run: onStore(({ node, meter }) =>
      meter.count(...KEYS.slice(0, 10).map((key, i) => () => put(node, i % 2 === 0 ? key : `${key}?`))),
    ),
  },
  delete: {
    function: 'rawDelete',
    work: '10 deletes',
    unrelated,
    docs: REQUESTS,
    run: onStore(({ node, meter }) => meter.count(...KEYS.slice(0, 10).map((key) => () => remove(node, key)))),
  },
  'short-scan': {
    function: 'rawScan',
    work: 'a scan of 1 entry',
    unrelated,
    docs: SCANS,
    run: onStore(({ node, meter }) => meter.count(() => scan(node, rowKey('k'), 1))),
  },
  'long-scan': {
    function: 'rawScan',
    work: 'a scan of 20 entries',
    unrelated,
    docs: SCANS,
    factors: EACH_ONCE,
    run: onStore(({ node, meter }) => meter.count(() => scan(node, rowKey('k'), 20))),
  },
  'empty-scans': {
    function: 'rawScan',
    work: 'three scans that return nothing',
    unrelated,
    docs: SCANS,
    run: onStore(({ node, meter }) =>
      meter.count(
        () => scan(node, '', 0),
        () => scan(node, rowKey('zz'), 100),
        () => scan(node, '', 100, 'lock'),
      ),
    ),
  },
  ...Object.fromEntries(
    Object.entries({
      rawGet: get,
      rawPut: put,
      rawDelete: remove,
      rawScan: (node: RawNode, key: string) => scan(node, key, 2),
    }).map(([name, request]) => [
      `concurrent-${name}`,
      {
        function: name,
        work: 'requests for different keys',
        docs: REQUESTS,
        run: onStore(({ node, meter }) => meter.countConcurrent((i) => request(node, KEYS[i]!))),
      },
    ]),
  ),
  'get-beside-put': {
    function: 'rawGet',
    work: 'a get during a put of another key',
    docs: REQUESTS,
    run: onStore(({ node, meter }) =>
      meter.countWaits(
        () => put(node, rowKey('a')),
        () => get(node, KEYS[0]!),
      ),
    ),
  },
  'scan-beside-put': {
    function: 'rawScan',
    work: 'a scan during a put of another key',
    docs: SCANS,
    run: onStore(({ node, meter }) =>
      meter.countWaits(
        () => put(node, rowKey('a')),
        () => scan(node, rowKey('k'), 2),
      ),
    ),
  },
  kept: retention({ function: 'StandaloneStorage', round: 'a put, a get, a scan and a delete' }, async (context) => {
    const { code, engine } = await MeteredStore.start(context, []);
    const node = makeRawNode(code, { ...engine, open: () => Promise.resolve() });
    await node.start();
    return {
      code: [code],
      state: () => [node.storage],
      async round(number) {
        const key = rowKey(String(number));
        await put(node, key);
        await get(node, key);
        await scan(node, key, 1);
        await remove(node, key);
      },
    };
  }),
});
