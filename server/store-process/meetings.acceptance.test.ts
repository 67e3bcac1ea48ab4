/**
 * Goal: a copy is refused before its messages count if a running store has met a later state, and the latest folder
 * never is. Method: stores that have only their history, on real folders, greet each other by function calls.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { StoreDirectory } from '#cluster/members/store-directory';
import { HistoryFile, RUNS_MAX } from '#server/directory/history-file';

import { type Greeting, Meetings, type Reply } from './meetings';

interface Store {
  readonly meetings: Meetings;
  readonly history: HistoryFile;
  readonly failures: string[];
}

let home: string;
let running: Map<number, Store | '0.12.0' | 'too old'>;

beforeEach(() => {
  home = fs.mkdtempSync(join(tmpdir(), 'typekv-meetings-'));
  running = new Map();
});

afterEach(() => fs.rmSync(home, { recursive: true }));

const folderOf = (storeId: number): string => join(home, `store-${storeId}`);
const fileOf = (storeId: number): string => join(folderOf(storeId), 'history.json');
const store = (storeId: number): Store => running.get(storeId) as Store;
const isCopy = (witness: number): string => `its data are an older copy: store ${witness} has met this store`;

async function greet({ storeId }: { readonly storeId: number }, greeting: Greeting): Promise<Reply> {
  const other = running.get(storeId) ?? 'silent';
  return typeof other === 'string' ? other : other.meetings.answer(greeting);
}

/** Starts a store, and lets it meet all that run. @param known the stores that its directory lists */
async function start(storeId: number, known = [1, 2, 3]): Promise<void> {
  fs.mkdirSync(folderOf(storeId), { recursive: true });
  const history = new HistoryFile(folderOf(storeId));
  const failures: string[] = [];
  const failed = (error: unknown): void => void failures.push((error as Error).message);
  const stores = new StoreDirectory(new Map(known.map((id) => [id, `host:${id}`])));
  const meetings = new Meetings({ self: { storeId, address: `host:${storeId}` }, history, stores, greet, failed });
  await meetings.begin();
  running.set(storeId, { meetings, history, failures });
  await meetings.meetAll();
  await settle();
}

/** Waits for the stores that call back, and for their writes. */
async function settle(): Promise<void> {
  const stores = [...running.values()].filter((one) => typeof one !== 'string');
  for (const { meetings } of stores) await meetings.meetAll();
  for (const { history } of stores) await history.saved();
}

async function restart(storeId: number): Promise<void> {
  running.delete(storeId);
  await start(storeId);
}

/** @returns a function that kills the store, and puts the copy back */
function backUp(storeId: number): () => void {
  const content = fs.existsSync(fileOf(storeId)) ? fs.readFileSync(fileOf(storeId)) : undefined;
  return () => {
    running.delete(storeId);
    if (content === undefined) fs.rmSync(fileOf(storeId));
    else fs.writeFileSync(fileOf(storeId), content);
  };
}

async function refusal(receiver: number, sender: number): Promise<string | undefined> {
  const other = running.get(sender);
  return (await store(receiver).meetings.admit(sender, typeof other === 'object' ? other.history.run : undefined))
    ?.reason;
}

test('a copy from before the last start is refused by a store that has restarted since', async () => {
  for (const id of [2, 3]) await start(id);
  const restore = backUp(3);
  await restart(3);
  restore();
  await restart(2);
  await expect(start(3)).rejects.toThrow(isCopy(2));
  await restart(2);
  expect(store(2).history.olderCopies).toEqual([{ storeId: 3, mayHaveRun: false }]);
});

test('a copy from before the upgrade is refused', async () => {
  const restore = backUp(3);
  for (const id of [2, 3]) await start(id);
  restore();
  await expect(start(3)).rejects.toThrow(isCopy(2));
});

test('a copy of a running store is refused after the next meeting', async () => {
  for (const id of [2, 3]) await start(id);
  const restore = backUp(3);
  await store(2).meetings.meetAll();
  restore();
  await expect(start(3)).rejects.toThrow(isCopy(2));
});

test('a copy that has started more often than the latest folder stops when its witness returns', async () => {
  for (const id of [2, 3]) await start(id);
  const restore = backUp(3);
  await restart(3);
  const known = store(2).history.markOf(3)!;
  running.clear();
  restore();
  do await restart(3);
  while ((await store(3).history.newMark()).count <= known.count);

  await start(2);
  expect(await refusal(2, 3)).toBe('store 3 is refused: its data are an older copy');
  expect(store(3).failures).toContainEqual(expect.stringContaining(isCopy(2)));
  expect(store(3).meetings.isMember).toBe(false);
  expect(store(2).history.olderCopies).toEqual([{ storeId: 3, mayHaveRun: false }]);
});

test('a witness learns that the copy has run with another store, even if it has stopped since', async () => {
  for (const id of [1, 2, 3]) await start(id);
  running.delete(2);
  const restore = backUp(3);
  await restart(3);
  running.clear();
  restore();
  for (const id of [2, 3]) await start(id);
  running.clear();
  await start(1);
  await expect(start(3)).rejects.toThrow(isCopy(1));
  expect(store(1).history.olderCopies).toEqual([{ storeId: 3, mayHaveRun: true }]);
});

test('one witness that the copy does not know is enough, and the latest folder is accepted afterwards', async () => {
  await start(3, [2, 3]);
  const restoreCopy = backUp(3);
  await start(1);
  const restoreLatest = backUp(3);
  restoreCopy();
  await start(2);
  await expect(start(3, [2, 3])).rejects.toThrow(isCopy(1));
  expect(store(2).history.markOf(3)).toBeUndefined();

  restoreLatest();
  await start(3);
  expect([await refusal(1, 3), await refusal(2, 3), ...store(1).history.olderCopies]).toEqual([undefined, undefined]);
});

test('the folders of any one moment start together, as after a power failure or from a backup of all', async () => {
  const moments: (() => void)[][] = [];
  const rename = fs.renameSync;
  const spy = jest.spyOn(fs, 'renameSync').mockImplementation((from, to) => {
    if (running.size === 2) moments.push([backUp(1), backUp(2)]);
    rename(from, to);
  });
  for (const id of [1, 2]) await start(id);
  await restart(1);
  spy.mockRestore();

  expect(moments.length).toBeGreaterThan(10);
  for (const moment of moments) {
    for (const restore of moment) restore();
    for (const id of [2, 1]) await start(id);
    expect([await refusal(1, 2), await refusal(2, 1), ...store(1).failures, ...store(2).failures]).toEqual([
      undefined,
      undefined,
    ]);
  }
});

test('the run of an admitted store is on disk', async () => {
  for (const id of [2, 3]) await start(id);
  const history = new HistoryFile(folderOf(3));
  history.load();
  const stores = new StoreDirectory();
  const meetings = new Meetings({ self: { storeId: 3, address: 'host:3' }, history, stores, greet, failed: () => 0 });
  await meetings.begin();
  running.set(3, { meetings, history, failures: [] });
  expect(await refusal(2, 3)).toBeUndefined();
  expect(fs.readFileSync(fileOf(2), 'utf8')).toContain(history.run);
});

test('a run that has not answered is not admitted yet', async () => {
  await start(2);
  expect(await store(2).meetings.admit(3, 'a'.repeat(16))).toMatchObject({ isTemporary: true });
});

test('a store of 0.12.0 is admitted until it has run a later version, and an older one never', async () => {
  running.set(1, 'too old').set(3, '0.12.0');
  await start(2);
  expect(await refusal(2, 1)).toContain('store 1 is refused: a store older than TypeKV 0.12.0');
  expect(await refusal(2, 3)).toBeUndefined();
  await restart(3);
  running.set(3, '0.12.0');
  expect(await refusal(2, 3)).toContain('store 3 is refused: it has gone back to TypeKV 0.12.0');
});

test('a store that has been away for more starts than the history holds refuses nothing', async () => {
  for (const id of [2, 3]) await start(id);
  const first = store(2).history.markOf(3)!;
  running.clear();
  const content = JSON.parse(fs.readFileSync(fileOf(3), 'utf8')) as { runs: { run: string; count: number }[] };
  while (content.runs.length < RUNS_MAX) content.runs.push({ run: 'a'.repeat(16), count: 100 + content.runs.length });
  fs.writeFileSync(fileOf(3), JSON.stringify(content));
  for (const id of [3, 2]) await start(id);
  expect(fs.readFileSync(fileOf(3), 'utf8')).not.toContain(first.run);
  expect([await refusal(2, 3), ...store(3).failures]).toEqual([undefined]);
});

test.each(['', '{}', 'null', '{"runs":[1],"forgotten":0,"met":{},"olderCopies":[]}'])(
  'a store does not start with the history %j',
  async (text) => {
    fs.mkdirSync(folderOf(1));
    fs.writeFileSync(fileOf(1), text);
    await expect(start(1)).rejects.toMatchObject({ code: 'DiskError', message: expect.stringContaining(fileOf(1)) });
  },
);

test('an invalid greeting is refused, and does not stop the store', async () => {
  await start(1);
  for (const request of [null, {}, { storeId: 2, address: 'host:2', yours: {} }])
    await expect(store(1).meetings.answer(request as never)).rejects.toMatchObject({ code: 'InvalidArgument' });
  expect(store(1).meetings.isMember).toBe(true);
});
