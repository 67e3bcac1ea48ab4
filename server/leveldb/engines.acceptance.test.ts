import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { describeEngine } from '#kit/engines/conformance';
import { MemEngine } from '#kit/engines/mem-engine';

import { LevelEngine } from './level-engine';

describeEngine('MemEngine', {
  make: async () => new MemEngine(),
  openHandles: (engine) => engine.openHandles(),
});

let root: string;
let databases = 0;
const directories = new WeakMap<LevelEngine, string>();

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'typekv-engines-'));
});

afterAll(() => rm(root, { recursive: true }));

describe.each([{ writesBehind: false }, { writesBehind: true }])('%j', ({ writesBehind }) => {
  const levelEngine = (directory = join(root, String(databases++))): LevelEngine => {
    const engine = new LevelEngine({ directory, writesBehind });
    directories.set(engine, directory);
    return engine;
  };

  describeEngine('LevelEngine', {
    make: async () => levelEngine(),
    reopen: async (engine) => levelEngine(directories.get(engine)!),
    openHandles: (engine) => engine.openHandles(),

    /**
     * Copies the files as they are now, which is their state after the process is killed. A power failure cannot be
     * simulated here.
     */
    async crash(engine) {
      const copy = join(root, String(databases++));
      // Copy the file SYNCED before LevelDB's log. Writes may continue meanwhile, and the copy of SYNCED must not name
      // a write that is missing from the copy of the log.
      await cp(join(directories.get(engine)!, 'SYNCED'), join(copy, 'SYNCED')).catch(() => undefined);
      await cp(directories.get(engine)!, copy, { recursive: true, force: false });
      await engine.close();
      return levelEngine(copy);
    },
  });
});
