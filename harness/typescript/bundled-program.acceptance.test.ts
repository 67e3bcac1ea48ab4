import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'typekv-bundled-'));
  writeFileSync(join(root, 'main.ts'), "import { value } from './value';\nconsole.log(value);\n");
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const START = `
  const { currentBundle, runBundle } = require(${JSON.stringify(join(__dirname, 'bundled-program.js'))});
  runBundle(process.cwd(), 'main.js', currentBundle(process.cwd(), 'main.ts'));
  console.log(Object.keys(require.cache).some((name) => name.includes('esbuild')) ? 'compiled' : 'cached');
`;

const setValue = (value: number) => writeFileSync(join(root, 'value.ts'), `export const value: number = ${value};\n`);
const run = () => spawnSync(process.execPath, ['-e', START], { cwd: root, encoding: 'utf8' }).stdout;

test('an edit of an imported file counts at once, even at the same length; without an edit, no compiler loads', () => {
  setValue(1);
  expect([run(), run()]).toEqual(['1\ncompiled\n', '1\ncached\n']);
  setValue(2);
  expect([run(), run()]).toEqual(['2\ncompiled\n', '2\ncached\n']);
});

test('damaged code and damaged bytecode are made again', () => {
  setValue(1);
  run();
  const folder = join(root, '.cache', 'bundles');
  const files = readdirSync(folder).map((name) => join(folder, name));
  expect(files).toHaveLength(2);
  for (const file of files) writeFileSync(file, readFileSync(file).fill(0x55, 60));
  expect([run(), run()]).toEqual(['1\ncompiled\n', '1\ncached\n']);
});

test('a program runs if its cache cannot be written', () => {
  setValue(1);
  writeFileSync(join(root, '.cache'), '');
  expect([run(), run()]).toEqual(['1\ncompiled\n', '1\ncompiled\n']);
});
