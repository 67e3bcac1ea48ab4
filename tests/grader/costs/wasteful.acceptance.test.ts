/**
 * Goal: a wasteful function gets advice that names it. Method: make one wasteful edit in the reference, and run only
 * the measurements of its part. Two whole grades show how the advice reaches the student.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { CostUnit } from '#grader/costs/units';
import { PROJECT_ROOT } from '#grader/root';
import { select } from '#grader/run/plan/plan';
import type { GradeResults } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';

import { WarmGrader } from '../warm-grader';
import { type Change, changedFiles, measurer } from './changed-solutions';

const grader = new WarmGrader();
const measure = measurer(grader);

const SCAN_ALL: Change = [
  'lab1/raw-api',
  'while (pairs.length < request.limit)',
  'for (;;)',
  'return pairs;',
  'return pairs.slice(0, request.limit);',
];
const GET_WALKS: Change = [
  'lab1/raw-api',
  'import { TypeKVError,',
  "import { equalBytes } from '#kit/bytes'; import { TypeKVError,",
  'reader.get(columnFamilyOf(request), request.key)',
  `(async (key, iterator) => {
    for (let entry; (entry = await iterator.next()); ) if (equalBytes(entry.key, key)) return entry.value;
  })(new Uint8Array(request.key), reader.iterator(columnFamilyOf(request)))`,
];
const WRITE = 'await this.engine.write(batch, { sync: true });';
const ONE_LATCH = ['update(startVersion, keys,', 'update(startVersion, [new Uint8Array(0), ...keys],'];

/** `installSnapshot` reads a whole column family, with the records of all regions. */
function installAfterReading(cf: string): Change {
  const loop = 'for (const cf of DATA_COLUMN_FAMILIES)';
  return ['lab2c/install-snapshot', loop, `const all = reader.iterator('${cf}'); while (await all.next()); ${loop}`];
}

const HEX_ROWS: Change = [
  'lab6a/row-codec',
  'export function encodeRow(',
  `import { bytesOf as textBytes, toHex as hexDigits } from '#kit/bytes';
  export const encodeRow = (row) => textBytes(JSON.stringify(hexDigits(encodePlainly(row))));
  function encodePlainly(`,
  'export function decodeRow(',
  `export const decodeRow = (bytes) => decodePlainly(Uint8Array.fromHex(JSON.parse(new TextDecoder().decode(bytes))));
  function decodePlainly(`,
];

/** The batches never grow again after a conflict. */
function backfillThatStaysAt(limit: string): Change {
  const growth = 'limit = Math.min(BATCH_ROWS_MAX, limit * 2);';
  return ['lab6b/backfill-index', growth, '', 'limit = Math.ceil(limit / 4);', `limit = ${limit};`];
}

test.each<[name: string, unit: CostUnit, part: string, change: Change]>([
  ['rawScan', 'records read', 'lab1', SCAN_ALL],
  ['rawGet', 'records read', 'lab1', GET_WALKS],
  [
    'StandaloneStorage.write',
    'syncs',
    'lab1',
    ['lab1/standalone-storage', WRITE, `${WRITE} await this.engine.write([], { sync: true });`],
  ],
  [
    'StandaloneStorage.write',
    'requests at once',
    'lab1',
    [
      'lab1/standalone-storage',
      WRITE,
      'await (last = last.then(() => this.engine.write(batch, { sync: true })));',
      'function checkKeySize',
      'let last = Promise.resolve();\nfunction checkKeySize',
    ],
  ],
  [
    'tickHeartbeat',
    'messages',
    'lab2aa',
    ['lab2a/election', 'if (state.heartbeatElapsed >= state.config.heartbeatTicks) ', ''],
  ],
  ['resumeAppends', 'messages', 'lab2ab', ['lab2a/replication', ' || progress.match >= lastIndex(state.log)', '']],
  [
    'handleAppendResponse',
    'messages',
    'lab2ab',
    ['lab2a/replication', 'progress.next, state.config.maxAppendBytes)', 'progress.next, 0)'],
  ],
  [
    'ready',
    'syncs',
    'lab2ac',
    [
      'lab2a/ready',
      'hardState: changedHardState(state)',
      'hardState: state.persisted = { term: state.term, vote: state.vote, commit: log.committed }',
    ],
  ],
  [
    'applyCommitted',
    'records written',
    'lab2b',
    [
      'lab2b/apply',
      'appliedIndex: entry.index };',
      'appliedIndex: entry.index }; batch.push(putApplyState(peer.regionId, peer.applyState));',
    ],
  ],
  ['installSnapshot', 'records written', 'lab2c', ['lab2c/install-snapshot', 'applyState.truncatedIndex + 1', '1']],
  ['installSnapshot', 'records read', 'lab2c', installAfterReading('default')],
  ['installSnapshot', 'records read', 'lab2c', installAfterReading('write')],
  ['installSnapshot', 'records read', 'lab2c', installAfterReading('raft')],
  ['sendSnapshots', 'snapshots sent', 'lab2c', ['lab2c/raft-snapshot', ' && !(probing && inflight.length > 0)', '']],
  [
    'tickTransfer',
    'messages',
    'lab3a',
    [
      'lab3a/leader-transfer',
      'state.transferElapsed++;',
      'state.transferElapsed++; resumeAppends(state, state.transferTarget);',
    ],
  ],
  [
    'applySplit',
    'records written',
    'lab3b',
    [
      'lab3b/split',
      'batch.push(putRegion(left));',
      'for (const _ of [...left.peers, ...right.peers]) batch.push(putRegion(left));',
    ],
  ],
  [
    'handleRegionHeartbeat',
    'regions read',
    'lab3c',
    [
      'lab3c/region-heartbeat',
      'count(cluster, info, +1);',
      'cluster.counters.clear(); for (const each of cluster.regions.all()) count(cluster, each, +1);',
    ],
  ],
  [
    'getValue',
    'records read',
    'lab4a',
    [
      'lab4a/mvcc',
      "reader.iterator('write', range)",
      "reader.iterator('write', { start: range.start })",
      'const write = decodeWrite(record.value);',
      `if (decodeVersionKey(record.key).userKey.join() !== key.join()) continue;
      const write = decodeWrite(record.value);`,
    ],
  ],
  [
    'getValue',
    'records read',
    'lab4a',
    [
      'lab4a/mvcc',
      "reader.iterator('write', range)",
      "reader.iterator('write', timestamps.newest === undefined ? range : { ...range, start: key })",
      'const write = decodeWrite(record.value);',
      `const { userKey, timestamp } = decodeVersionKey(record.key);
      if (userKey.join() !== key.join() || timestamp > (timestamps.newest ?? timestamp)) continue;
      const write = decodeWrite(record.value);`,
    ],
  ],
  ['currentWrite', 'records read', 'lab4a', ['lab4a/mvcc', '{ oldest: startTimestamp }', '{}']],
  ['kvPrewrite', 'requests at once', 'lab4b', ['lab4b/prewrite', ...ONE_LATCH]],
  ['kvCommit', 'requests at once', 'lab4b', ['lab4b/commit', ...ONE_LATCH]],
  ['kvGet', 'requests at once', 'lab4b', ['lab4b/get', 'store.read(version,', 'store.update(version, [key],']],
  ['kvResolveLock', 'requests at once', 'lab4c', ['lab4c/resolve-lock', ...ONE_LATCH]],
  [
    'kvScan',
    'records read',
    'lab4c',
    [
      'lab4c/scan',
      'limit, version }: ScanRequest',
      'limit: wanted, version }: ScanRequest',
      'return store.read(',
      'const limit = Infinity; return store.read(',
      'return { pairs };',
      'return { pairs: pairs.slice(0, wanted) };',
    ],
  ],
  [
    'startPreVote',
    'messages',
    'lab5a',
    [
      'lab5a/pre-vote',
      'for (const member of others(state))',
      'for (const member of [...others(state), ...others(state)])',
    ],
  ],
  [
    'readIndex',
    'messages',
    'lab5b',
    [
      'lab5b/read-index',
      'state.reads.waiting.push({ from: state.config.id, context });',
      '$& broadcastHeartbeat(state);',
    ],
  ],
  ['encodeRow', 'bytes written', 'lab6a', HEX_ROWS],
  ['backfillIndex', 'transactions', 'lab6b', backfillThatStaysAt('1')],
  ['backfillIndex', 'transactions', 'lab6b', backfillThatStaysAt('Math.ceil(limit / 4)')],
])('a wasteful %s gets advice about its %s', async (name, unit, part, change) => {
  expect((await measure(part, change)).advice).toMatchObject({ [part]: { function: name, unit } });
});

test('a workload that throws gives no advice, and the others still give theirs', async () => {
  const { advice, failures } = await measure('lab1', [
    ...SCAN_ALL,
    "await storage.write([{ type: 'delete',",
    "throw new Error('broken'); await storage.write([{ type: 'delete',",
  ]);
  expect(failures.map(([id]) => id)).toEqual([
    'lab1/costs/delete',
    'lab1/costs/concurrent-rawDelete',
    'lab1/costs/kept',
  ]);
  expect(advice).toMatchObject({ lab1: { function: 'rawScan' } });
});

test('a get that walks from the first key passes the test with thousands of keys', async () => {
  const { pool, folders } = grader.load(changedFiles(GET_WALKS));
  const plans = select({ parts: ['lab1'] }, EDITION).tests.filter(({ test }) => test.id === 'lab1/batch-in-order');
  const runs = await runTests(pool, folders, plans, { course: EDITION });
  expect(runs.map((run) => run.verdict())).toEqual(['pass']);
});

describe('a grade of a wasteful solution', () => {
  let home: string;

  function grade(...options: string[]): { status: number | null; printed: string; results: GradeResults } {
    const solution = grader.load(changedFiles(['lab4b/commit', ...ONE_LATCH])).folder;
    home = dirname(solution);
    const files = ['--json', 'results.json', '--gradescope', 'gradescope.json'];
    const words = ['grade', 'lab4b', '--solution', solution, '--no-type-check', '--workers', '1', '--seeds', '1'];
    const run = spawnSync(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words, ...files, ...options], {
      cwd: home,
    });
    return { status: run.status, printed: run.stdout.toString(), results: readJson('results.json') as GradeResults };
  }

  const readJson = (name: string): unknown => JSON.parse(readFileSync(join(home, name), 'utf8'));
  const TITLE = 'lab4b passes, but kvCommit makes requests wait for each other.';

  test('keeps all points, and has the advice on the screen and in the files', () => {
    const { status, printed, results } = grade();
    expect([status, results.earned]).toEqual([0, results.possible]);
    const [{ costs, tests }] = results.parts as [GradeResults['parts'][number]];
    expect(costs).toMatchObject({ function: 'kvCommit', value: 1, reference: 16, docs: 'docs/lab4b.md#latches' });
    expect(tests.filter(({ id }) => id.includes('/costs/'))).toEqual([]);
    expect(printed).toContain(TITLE);
    expect(readJson('gradescope.json')).toHaveProperty('output', expect.stringContaining(TITLE));
  });

  test('takes no measurements with --test', () => {
    const { status, results } = grade('--test', 'commit');
    expect([status, results.parts[0]!.costs]).toEqual([0, undefined]);
  });
});
