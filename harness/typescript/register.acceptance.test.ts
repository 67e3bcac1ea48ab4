import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

import { damagedCopies } from '#harness/testing/damaged-copies';

const ROOT = join(__dirname, '..', '..');

const folder = mkdtempSync(join(tmpdir(), 'typekv-compiled-'));
const file = join(folder, 'program.ts');
const cached = join(ROOT, '.cache', 'compiled', `${encodeURIComponent(relative(ROOT, file))}.js`);
afterAll(() => [folder, cached].forEach((made) => rmSync(made, { recursive: true, force: true })));

const HAS_COMPILER =
  "Object.keys(require.cache).some((name) => /@swc.core.index|typescript.lib/.test(name)) ? 'compiled' : 'cached'";

/** Runs a TypeScript program with the `register.js` hook. */
function run(program: string): { stdout: string; stderr: string } {
  writeFileSync(file, program);
  return spawnSync(process.execPath, ['-r', join(__dirname, 'register.js'), file], { encoding: 'utf8' });
}

test('a file is compiled again only after an edit, and otherwise no compiler is loaded', () => {
  const programs = ['1', '1', '2', '2'].map(
    (value) => `const value: number = ${value};\nconsole.log(value, ${HAS_COMPILER});\n`,
  );
  expect(programs.map((program) => run(program).stdout)).toEqual([
    '1 compiled\n',
    '1 cached\n',
    '2 compiled\n',
    '2 cached\n',
  ]);
});

test('a stack names the lines of the source, also from the cache', () => {
  const program = `interface Unused {\n  readonly field: string;\n}\n\nthrow new Error('wrong' as string);\n`;
  for (const { stderr } of [run(program), run(program)]) expect(stderr).toContain(`${file}:5:7`);
});

test('constants are exported as frozen values, and a variable stays live', () => {
  writeFileSync(join(folder, 'fixed.ts'), 'export const one = 1;\n');
  writeFileSync(
    join(folder, 'live.ts'),
    '/** A counter. */ export let count = 0;\nexport const add = () => count++;\n',
  );
  const { stdout } = run(`
    import { add, count } from './live';
    add();
    const { value, writable } = Object.getOwnPropertyDescriptor(require('./fixed'), 'one')!;
    console.log(count, value, writable);`);
  expect(stdout).toBe('1 1 false\n');
});

test('a file whose cached output is damaged is compiled again', () => {
  const program = `console.log(${HAS_COMPILER});\n`;
  run(program);
  for (const damaged of damagedCopies(readFileSync(cached)).slice(0, 3)) {
    writeFileSync(cached, damaged);
    expect(run(program).stdout).toBe('compiled\n');
  }
  expect(run(program).stdout).toBe('cached\n');
});
