/**
 * Goal: on Windows, a store's process can be stopped, and its exit is interpreted correctly. Method: run a small
 * program in place of a store, and fake the behaviour of Windows.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ClusterError } from '#server/system/cluster-error';
import { StoreProcess } from './supervised-store';
import { removePauseSignals, WINDOWS } from '#server/system/testing/fake-systems';

const folder = mkdtempSync(join(tmpdir(), 'typekv-store-process-'));
const stores: StoreProcess[] = [];
let restoreSignals: () => void;

beforeAll(() => (restoreSignals = removePauseSignals()));
afterAll(async () => {
  restoreSignals();
  await Promise.all(stores.map((store) => store.kill()));
  rmSync(folder, { recursive: true });
});

function storeOnWindows(source: string): StoreProcess {
  const script = join(folder, `${stores.length}.js`);
  writeFileSync(script, source);
  const program = {
    script,
    words: [],
    compacts: false,
    changesRegions: false,
    preVote: false,
    readsWithoutLog: false,
    jointConsensus: false,
    execArgv: [],
    env: {},
  };
  const events = { initialized: () => undefined, leads: () => undefined, output: () => undefined };
  stores.push(
    new StoreProcess({ storeId: 1, addresses: [], directory: folder, wasInitialized: true }, program, events, WINDOWS),
  );
  return stores.at(-1)!;
}

const RUNS = `process.on('message', () => process.exit(0)); process.send({ kind: 'started' });`;

test('a store stops on a system without SIGCONT', async () => {
  const store = storeOnWindows(RUNS);
  await store.untilStarted();
  await store.stop();
  expect(await store.ended).toEqual({ failure: undefined, code: 0, signal: null });
});

test('a pause is refused on Windows, with the reason', () => {
  const store = storeOnWindows(RUNS);
  expect(() => store.pause()).toThrow(ClusterError);
  expect(() => store.pause()).toThrow('Windows has no signal that pauses a process');
});

test.each([
  [
    'was killed if it ends with code 1 and no message',
    `process.send({ kind: 'started' }, () => process.exit(1));`,
    'SIGKILL',
  ],
  [
    'was not killed if it has reported a failure',
    `process.send({ kind: 'started' }); process.send({ kind: 'failed', failure: { message: ` +
      `'x' } }, () => process.exit(1));`,
    null,
  ],
  ['was not killed if its program cannot be loaded', `throw new Error('x');`, null],
])('on Windows, a store %s', async (_, source, signal) => {
  expect((await storeOnWindows(source).ended).signal).toBe(signal);
});

test('a store that does not react to a stop is killed', async () => {
  const store = storeOnWindows(`process.on('message', () => undefined); process.send({ kind: 'started' });`);
  await store.untilStarted();
  await store.stop();
  expect((await store.ended).signal).toBe('SIGKILL');
});
