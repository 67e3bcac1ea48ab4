/** Runs commands on a solution with a missing `await`, in folders and on disks that students have. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { copyFiles, makeTemporaryFolder, removeFolder } from '#server/system/files';

const home = makeTemporaryFolder('typekv-odd-');
afterAll(() => removeFolder(home));

function writeSolution(name: string): string {
  const labs = join(home, name, 'labs');
  copyFiles(join(PROJECT_ROOT, 'reference', 'lab1'), join(labs, 'lab1'));
  const file = join(labs, 'lab1', 'standalone-storage.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('await this.engine.write', 'this.engine.write'));
  return labs;
}

function run(words: readonly string[], labs: string, preload = ''): { status: number | null; output: string } {
  writeFileSync(join(home, 'preload.js'), preload);
  const chosen = ['lab1', '--solution', labs, '--test', 'acknowledged-survives-crash', '--seed', '1'];
  const command = ['-r', './preload.js', join(PROJECT_ROOT, 'typekv'), ...words, ...chosen];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: home, encoding: 'utf8' });
  return { status, output: `${stdout}${stderr}`.replace(/\s+/g, ' ') };
}

test("debug ignores the binary files that macOS writes beside a student's files", () => {
  const labs = writeSolution('macos');
  writeFileSync(join(labs, 'lab1', '._raw-api.ts'), Uint8Array.of(0, 5, 22, 7, 0, 2, 0, 0));
  expect(run(['debug', '--no-open'], labs)).toMatchObject({ status: 0 });
});

test.each([
  ['removed', 'EBUSY', ['rmSync', 'unlinkSync', 'renameSync']],
  ['read or written', 'ENOSPC', ['readFileSync', 'writeFileSync']],
])('a grade has its points and its report if cached files cannot be %s', (_, code, calls) => {
  const preload = `
    const fs = require('node:fs');
    for (const name of ${JSON.stringify(calls)}) {
      const call = fs[name];
      fs[name] = (path, ...others) => {
        if (!String(path).startsWith(${JSON.stringify(join(PROJECT_ROOT, '.cache'))})) return call(path, ...others);
        throw Object.assign(new Error('refused'), { code: '${code}', syscall: 'open', path });
      };
    }`;
  const { status, output } = run(['grade', '--workers', '1'], writeSolution(code), preload);
  expect(output).toMatch(/\.html .*0 of 10 points/);
  expect(status).toBe(1);
});

test.each(['José $& [a]/my kv (1)', 'grader/cluster'])('the folder %s does not change a diagnosis', (name) => {
  const { output } = run(['grade', '--workers', '1', '--no-type-check'], writeSolution(name));
  expect(output).toContain('Nothing awaits this call');
  expect(output).toContain('^ Nothing awaits this call.');
});
