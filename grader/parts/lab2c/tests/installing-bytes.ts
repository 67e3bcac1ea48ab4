import { gradedTest, testCase } from '#grader/catalogue/define-test';
import {
  awkwardKeys,
  awkwardRanges,
  awkwardValues,
  printDistinctly,
  similarKeysUpTo,
} from '#grader/parts/scenarios/awkward-data';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { readEngine } from '#grader/parts/scenarios/store/read-disk';
import type { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { hasLargest } from '#harness/scenario/padding';
import { contains } from '#kit/store/key-range';
import { putRegion } from '#kit/store/records';
import type { NodeCode } from '#harness/scenario/node-code';
import { share } from '#harness/simulation/own-data';
import { EMPTY_BYTES, bytesOf, compareBytes, concatBytes, equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, EngineIterator, EngineSnapshot, KeyRange, WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { type SnapshotEntry, encodeSnapshotEntries, encodeSnapshotRegion, rangeOf } from '#kit/store/snapshot-data';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { installsExtremeKeys, installsNearDuplicates, replacesLaterTerm } from './extreme-peers';
import { installsHugeRegion } from './huge-region';
import { engineWith, loadPeer } from './load-peer';
import { checkData } from './peer-records';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';
import { diskBefore, restoreRaft } from './snapshots-to-install';
import { NEIGHBOUR, NEW_REGION, installedData } from './store-disk';
import { installAmongKeys, otherKeys } from './padded-install';

const PROPERTY = 'installing a snapshot';

export const installBytes = gradedTest('lab2c', 'install-any-bytes', {
  ...SNAPSHOT_DEFAULTS,
  title:
    'installSnapshot works for keys and values with any bytes. The function closes its reader even if the disk fails',
  points: 1,
  settings: [EXTREME_KEYS, LOG_PADDING],
  docsAnchor: 'installing',
  casesAreParts: false,
  async cases(context) {
    const code = await loadCode(context);
    return [
      testCase('An installation tells apart keys and values that look alike', () => replacesSimilarKeys(context, code)),
      testCase(
        "An installation deletes exactly the keys in the region's range",
        (_, [start, end]: Bounds) => staysInRange(context, code, [start, end], [end, EMPTY_BYTES]),
        { each: awkwardRanges() },
      ),
      testCase('An empty end key means that the range has no end', () =>
        staysInRange(context, code, [bytesOf('b'), EMPTY_BYTES], [EMPTY_BYTES, bytesOf('b')]),
      ),
      testCase('If a read fails, installSnapshot closes its reader and throws the error', () =>
        closesReader(context, code),
      ),
      testCase('installSnapshot closes its reader if the data is incomplete', () => closesReaderOfBadData(code)),
      testCase('Keys and bounds can have extreme values', () => installsExtremeKeys(context, code), {
        onlyWith: EXTREME_KEYS,
      }),
      testCase('A value that hardly differs is replaced', () => installsNearDuplicates(context, code), {
        onlyWith: EXTREME_KEYS,
      }),
      testCase('An entry of a later term is replaced, too', () => replacesLaterTerm(context, code), {
        onlyWith: EXTREME_KEYS,
      }),
      testCase('A region can have more keys than a call can have arguments', async () => {
        if (hasLargest(context, LOG_PADDING)) await installsHugeRegion(code);
      }),
    ];
  },
});

/** A key of the region that begins with `k`. */
function keyWith(...bytes: number[]): Uint8Array {
  return concatBytes(bytesOf('k'), Uint8Array.from(bytes));
}

const LONG_START = new Uint8Array(1_000).fill(0x64);

/**
 * Pairs of similar keys: the store has the first of each pair, and the snapshot has the second. Each key includes the
 * pair's number, so that pairs do not collide.
 */
const PAIRS = similarKeysUpTo(1_000).map(
  ([first, second], i) => [keyWith(i, ...first), keyWith(i, ...second)] as const,
);

/** Two different values that are equal when decoded as UTF-8. */
const [OLD_VALUE, NEW_VALUE] = [Uint8Array.of(0x80), Uint8Array.of(0x81)];
const SAME_KEY = bytesOf('l');
/** Old and new values that differ only at their ends. */
const [OLD_LONG_VALUE, NEW_LONG_VALUE] = [OLD_VALUE, NEW_VALUE].map((end) => concatBytes(LONG_START, end)) as [
  Uint8Array,
  Uint8Array,
];
const LONG_VALUE_KEY = bytesOf('lo');
const AWKWARD_VALUES = awkwardValues().map((value, i) => ({
  cf: 'default',
  key: bytesOf(`long or odd value ${i}`),
  value,
}));

function inAll(key: Uint8Array, value: Uint8Array): SnapshotEntry[] {
  return DATA_COLUMN_FAMILIES.map((cf) => ({ cf, key, value }));
}

/** The entries are in the order of the snapshot: by family, then by key. */
const NEW_DATA = DATA_COLUMN_FAMILIES.flatMap((cf) =>
  [
    ...PAIRS.flatMap(([, key]) => inAll(key, NEW_VALUE)),
    ...inAll(SAME_KEY, NEW_VALUE),
    ...inAll(LONG_VALUE_KEY, NEW_LONG_VALUE),
    ...AWKWARD_VALUES,
  ]
    .filter((entry) => entry.cf === cf)
    .sort((left, right) => compareBytes(left.key, right.key)),
);

async function replacesSimilarKeys(context: ScenarioContext, code: NodeCode): Promise<void> {
  const old = [
    ...PAIRS.flatMap(([key]) => inAll(key, OLD_VALUE)),
    ...inAll(SAME_KEY, OLD_VALUE),
    ...inAll(LONG_VALUE_KEY, OLD_LONG_VALUE),
  ];
  const engine = await engineWith([...diskBefore(), ...old.map((entry) => ({ type: 'put' as const, ...entry }))]);
  const batch: WriteOperation[] = [];
  await install(context, code, engine, batch);
  await engine.write(batch, { sync: true });
  const what = 'A snapshot was installed whose keys and values are similar to those on the store';
  checkData(await readEngine(engine), installedData(NEW_DATA), what, NEW_REGION);
}

type Bounds = readonly [startKey: Uint8Array, endKey: Uint8Array];

/**
 * The store has keys on both sides of each bound, in all families. The snapshot has only the start key of the region.
 */
async function staysInRange(
  context: ScenarioContext,
  code: NodeCode,
  [startKey, endKey]: Bounds,
  neighbour: Bounds,
): Promise<void> {
  const region = { ...NEW_REGION, startKey, endKey };
  const old = awkwardKeys().flatMap((key) => inAll(key, bytesOf('old')));
  const engine = await engineWith([
    ...diskBefore(),
    putRegion(region),
    putRegion({ ...NEIGHBOUR, startKey: neighbour[0], endKey: neighbour[1] }),
    ...old.map((entry) => ({ type: 'put' as const, ...entry })),
  ]);
  const data = concatBytes(encodeSnapshotRegion(region), encodeSnapshotEntries(inAll(startKey, bytesOf('new'))));
  const batch: WriteOperation[] = [];
  await install(context, code, engine, batch, engine.view(), data);
  await engine.write(batch, { sync: true });
  const tree = await readEngine(engine);
  const end = endKey.length === 0 ? 'without an end' : `to ${printDistinctly(endKey)}`;
  const what =
    `The region has the keys from ${printDistinctly(startKey)} ${end}. ` +
    'A snapshot was installed that has only the start key';
  for (const { cf, key, value } of old) {
    const isInside = contains(rangeOf(region), key);
    const expected = !isInside ? value : equalBytes(key, startKey) ? bytesOf('new') : undefined;
    const where = `${cf}/${printDistinctly(key)}, which is ${isInside ? 'in' : 'outside of'} the region`;
    checkBytes(tree.get(cf, key), expected, PROPERTY, `${what}. The disk at ${where}`, alwaysUnsafe);
  }
}

function snapshotBytes(): Uint8Array {
  return concatBytes(encodeSnapshotRegion(NEW_REGION), encodeSnapshotEntries(NEW_DATA));
}

/** @param installOn provides the engine that is passed to the solution */
async function install(
  context: ScenarioContext,
  code: NodeCode,
  engine: RecordedEngine,
  batch: WriteOperation[],
  installOn = engine.view(),
  data = snapshotBytes(),
): Promise<void> {
  const fresh = code.fresh();
  const peer = await loadPeer(fresh, engine.view());
  const part = fresh.load('#labs/lab2c/install-snapshot');
  const snapshot = restoreRaft(peer, { index: 20, term: 4 }, NEW_REGION, data);
  await installAmongKeys(context, { engine, peer, snapshot, batch }, async (padded) => {
    const expectUnchanged = share({ 'peer.region': peer.region, snapshot: padded });
    await part.installSnapshot(installOn, peer, padded, batch);
    expectUnchanged('installSnapshot');
  });
}

async function closesReader(context: ScenarioContext, code: NodeCode): Promise<void> {
  for (const readsBefore of new Set([0, 1, 2, otherKeys(context)])) {
    const engine = await engineWith(diskBefore());
    const error = new TypeKVError('DiskError', 'injected by the test');
    const outcome = await install(context, code, engine, [], failingReads(engine, readsBefore, error)).then(
      () => 'completed',
      (thrown: unknown) => (thrown === error ? undefined : `threw ${String(thrown)}`),
    );
    const what = `Read ${readsBefore + 1} of the disk failed during an installation`;
    check(
      outcome === undefined,
      PROPERTY,
      () => `${what}. Expected that installSnapshot throws the error of the disk; it ${outcome}.`,
    );
    check(
      engine.openReaders === 0,
      PROPERTY,
      () => `${what}. Expected no open readers of the engine, found ${engine.describeOpenReaders()}.`,
      () => engine.leak(),
    );
  }
}

/** The installation may throw or not: only its readers are checked. */
async function closesReaderOfBadData(code: NodeCode): Promise<void> {
  const engine = await engineWith(diskBefore());
  const peer = await loadPeer(code.fresh(), engine.view());
  const snapshot = restoreRaft(peer, { index: 20, term: 4 }, NEW_REGION, snapshotBytes().subarray(0, -1));
  await peer.installSnapshot(snapshot, []).catch(() => undefined);
  check(
    engine.openReaders === 0,
    PROPERTY,
    () =>
      'A snapshot without its last byte was installed. ' +
      `Expected no open readers of the engine, found ${engine.describeOpenReaders()}.`,
    () => engine.leak(),
  );
}

/** An engine for the solution. After `readsBefore` reads, every read fails. */
function failingReads(engine: Engine, readsBefore: number, error: Error): Engine {
  let left = readsBefore;
  const orFail = <Result>(read: () => Promise<Result>): Promise<Result> =>
    left-- > 0 ? read() : Promise.reject(error);
  return Object.freeze<Engine>({
    open: () => engine.open(),
    close: () => engine.close(),
    write: (batch, options) => engine.write(batch, options),
    snapshot: () => {
      const reader = engine.snapshot();
      const iterator = (cf: string, range?: KeyRange): EngineIterator => {
        const cursor = reader.iterator(cf, range);
        return Object.freeze<EngineIterator>({ next: () => orFail(() => cursor.next()), close: () => cursor.close() });
      };
      return Object.freeze<EngineSnapshot>({
        get: (cf, key) => orFail(() => reader.get(cf, key)),
        iterator,
        close: () => reader.close(),
      });
    },
  });
}
