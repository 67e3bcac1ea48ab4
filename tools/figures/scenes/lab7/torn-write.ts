import type { Cell } from '#harness/report/story/story';
import { SimulatedDirectory } from '#harness/simulation/files/directory';
import { sectorOf } from '#harness/simulation/files/inode';
import { bytesOf, equalBytes, textOf } from '#kit/bytes';
import { type Files, SECTOR_BYTES } from '#kit/design/files';
import type { WriteBatch } from '#kit/engine';
import type { EngineBackend } from '#kit/engines/engine-backend';
import type { Scene } from '#tools/figures/stage';

/** Values of this length make the record of a payment about 900 bytes long. */
const VALUE_BYTES = 437;
/** The disk's choices at the power failure: sectors are independent, the size is new, only the second sector is new. */
const DRAWS = [1, 1, 0, 1, 0];

export const scene: Scene = {
  title: 'The power fails during a sync',
  freePlay: 'lab7a/power-failures',
  async run(stage) {
    const directory = new SimulatedDirectory();
    const logName = (): string => directory.list().find(({ name }) => name.endsWith('.log'))!.name;
    let onSync: (() => Promise<void>) | undefined;
    let accounts: Cell[] = [];
    const open = async (): Promise<EngineBackend> => {
      const files = filesOf(directory, () => onSync?.());
      const engine = stage.code.load('#labs/lab7a/engine').createEngine(files, { memoryBytes: 2 ** 20 });
      await engine.open();
      accounts = await readAccounts(engine);
      return engine;
    };
    const earlier = await open();
    await earlier.write(batchOf({ alice: 30, bob: 15 }), true);
    await earlier.close();
    const engine = await open();
    const older = accounts;
    let detail = '';
    let [isOff, cache, disk] = [false, [] as Cell[], [] as Cell[]];
    const alice = stage.client('Alice', 'waits');
    stage.machine('Engine', () => ({ isOff, standing: isOff ? 'down' : '', detail, rows: { accounts } }));
    stage.machine('Operating system', () => ({ isOff, rows: { memory: cache } }));
    stage.machine('Disk', () => ({ rows: { 'older file': older, log: disk } }));
    stage.given(10);
    stage.begin();

    stage.message(alice.name, 'Engine', 'alice=20, bob=25');
    await new Promise<void>((isInSync) => {
      onSync = () => new Promise(() => isInSync());
      void engine.write(batchOf({ alice: 20, bob: 25 }), true);
    });
    onSync = undefined;
    const written = directory.file(logName()).visible.bytes.slice();
    cache = sectors(written, written).map((cell) => ({ ...cell, is: 'pending' }));
    stage.message('Engine', 'Operating system', 'write the batch');
    stage.step('Alice pays Bob 10, so the engine appends both balances to its log file, as one batch of two sectors.');

    stage.message('Engine', 'Operating system', 'sync');
    stage.step('Both sectors are only in memory so far, so the engine calls sync before it answers.');
    const reply = 'A disk stores each sector whole, but it stores them one by one, in any order.';
    const verify = stage.ask('The power fails during this sync. What does the disk guarantee?', [
      { text: 'The batch is stored whole or not at all', reply },
      { text: 'A sector is stored whole or not at all', reply, isRight: true },
      { text: 'The sectors are stored in their order', reply },
    ]);

    const draws = [...DRAWS];
    directory.losePower(stage.context.simulation, 'store 1', (bound) => draws.shift() ?? bound - 1);
    [isOff, accounts, cache] = [true, [], []];
    disk = sectors(directory.file(logName()).visible.bytes, written);
    verify(disk[0]!.is === 'bad' && disk[1]!.is === undefined ? 'A sector is stored whole or not at all' : 'another');
    alice.knows = 'gets no answer';
    stage.step('The log has grown by two sectors, but the disk has stored only the second, so the first is garbage.', {
      fault: 'power fails',
    });

    isOff = false;
    stage.check(directory.read(logName(), 0, written.length).length === written.length, 'the log has its length');
    stage.message('Operating system', 'Engine', 'all bytes, no error');
    stage.step('After the restart, the log has its full length and reads without an error, as if all were well.');

    await open();
    disk = sectors(directory.file(logName()).visible.bytes, written);
    stage.check(disk.length === 0, 'recovery has cut the batch off');
    detail = 'no matching checksum';
    stage.message('Engine', 'Operating system', 'truncate the log');
    stage.step('This engine stores a checksum with each batch, so it notices the garbage and drops the whole payment.');
  },
};

function batchOf(balances: Readonly<Record<string, number>>): WriteBatch {
  return Object.entries(balances).map(([key, balance]) => ({
    type: 'put',
    cf: 'default',
    key: bytesOf(key),
    value: bytesOf(`${balance}`.padEnd(VALUE_BYTES)),
  }));
}

async function readAccounts(engine: EngineBackend): Promise<Cell[]> {
  const [view, cells] = [engine.view(), [] as Cell[]];
  for (const key of ['alice', 'bob']) {
    const value = await view.get('default', bytesOf(key));
    if (value !== undefined) cells.push({ text: `${key} ${textOf(value).trim()}` });
  }
  view.close();
  return cells;
}

/** Compares each sector of a file with what the engine has written there. */
function sectors(found: Uint8Array, written: Uint8Array): Cell[] {
  return Array.from({ length: Math.ceil(found.length / SECTOR_BYTES) }, (_, i): Cell => {
    const isIntact = equalBytes(sectorOf(found, i * SECTOR_BYTES), sectorOf(written, i * SECTOR_BYTES));
    const note = `sector ${i + 1}`;
    return isIntact ? { text: i === 0 ? 'first half' : 'second half', note } : { text: 'garbage', note, is: 'bad' };
  });
}

/** Files whose calls take no time. @param beforeSync can keep a sync from completing */
function filesOf(directory: SimulatedDirectory, beforeSync: () => Promise<void> | undefined): Files {
  return {
    list: async () => directory.list(),
    create: async (name) => directory.changeName('create', name),
    rename: async (name, to) => directory.changeName('rename', name, to),
    remove: async (name) => directory.changeName('remove', name),
    read: async (name, offset, length) => directory.read(name, offset, length),
    write: async (name, offset, bytes) => directory.write(name, offset, bytes.slice()),
    truncate: async (name, size) => directory.truncate(name, size),
    syncDirectory: async () => directory.beginSync()(),
    async sync(name) {
      await beforeSync();
      directory.file(name).beginSync().complete();
    },
  };
}
