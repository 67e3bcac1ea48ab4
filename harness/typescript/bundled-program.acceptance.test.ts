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
  // A file that has just been written keeps a program out of the cache.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  const { bundleProgram, runBundle } = require(${JSON.stringify(join(__dirname, 'bundled-program.js'))});
  runBundle(process.cwd(), 'main.js', bundleProgram(process.cwd(), 'main.ts').code);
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

test('an edit of the imports in package.json counts', () => {
  writeFileSync(join(root, 'main.ts'), "import '#word';");
  for (const word of ['one', 'two']) {
    writeFileSync(join(root, `${word}.ts`), `console.log('${word}');`);
    writeFileSync(join(root, 'package.json'), JSON.stringify({ imports: { '#word': `./${word}.ts` } }));
    expect(run()).toBe(`${word}\ncompiled\n`);
  }
});

test('damaged code and damaged bytecode are made again', () => {
  setValue(1);
  run();
  const folders = ['builds', 'bundles'].map((name) => join(root, '.cache', name));
  const files = folders.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  expect(files).toHaveLength(2);
  for (const file of files) writeFileSync(file, readFileSync(file).fill(0x55, 60));
  expect([run(), run()]).toEqual(['1\ncompiled\n', '1\ncached\n']);
});

test('a program runs if its cache cannot be written', () => {
  setValue(1);
  writeFileSync(join(root, '.cache'), '');
  expect([run(), run()]).toEqual(['1\ncompiled\n', '1\ncompiled\n']);
});
