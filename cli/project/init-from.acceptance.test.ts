import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { Command } from 'commander';

import { define } from '#cli/commands/init';

// Packing TypeKV takes long, and does not affect which work is copied.
jest.mock('#cli/project/own-package', () => ({ addOwnPackage: () => Promise.resolve('file:typekv.tgz') }));
jest.mock('#cli/print');

const home = mkdtempSync(join(tmpdir(), 'typekv-init-'));
afterAll(() => rmSync(home, { recursive: true }));

const FILES = { 'lab1/own.ts': "import '../shared/keys';", 'shared/keys.ts': '', 'unused.ts': '' };

test.each([
  ['labs', ['lab1/own.ts', 'shared/keys.ts', 'unused.ts']],
  ['downloads', ['lab1/own.ts', 'shared/keys.ts']],
])('init --from copies the parts and their helpers from a folder %s/', async (name, copied) => {
  const [from, project] = [join(home, name), join(home, `from-${name}`)];
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(from, path)), { recursive: true });
    writeFileSync(join(from, path), text);
  }
  await define(new Command())(project as never, { from, install: false } as never);
  expect(Object.keys(FILES).filter((path) => existsSync(join(project, 'labs', path)))).toEqual(copied);
});
