import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PRELOAD } from './commands';

const DAY_MS = 86_400_000;

test('the clock of a process follows its file, forwards and backwards, and other dates stay as they are', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-clock-'));
  const clockFile = join(folder, 'clock');
  writeFileSync(clockFile, String(DAY_MS));
  const program = `
    const days = (time) => Math.round((time - performance.timeOrigin) / ${DAY_MS});
    const read = () => [days(Date.now()), days(new Date().getTime())];
    const first = read();
    require('node:fs').writeFileSync(${JSON.stringify(clockFile)}, '-${DAY_MS}');
    setTimeout(() => console.log(JSON.stringify([first, read(), +new Date(5), new Date() instanceof Date])), 150);`;
  const env = { ...process.env, TYPEKV_TORTURE: JSON.stringify({ owner: process.pid, clockFile }) };
  const output = execFileSync(process.execPath, ['-r', PRELOAD, '-e', program], { env, encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  expect(JSON.parse(output)).toEqual([[1, 1], [-1, -1], 5, true]);
});
