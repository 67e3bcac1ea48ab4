/** Goal: no child outlives its parent. Method: real processes; the parent is killed while its child cannot react. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

const PARENT = `
  const { THIS_SYSTEM } = require('./system.ts');
  const endless = "require('node:fs').writeSync(3, 'x'); for (;;);";
  const child = require('node:child_process').spawn(process.execPath, ['-e', endless], {
    stdio: ['ignore', 'inherit', 'ignore', 'pipe'],
  });
  THIS_SYSTEM.endWithThisProcess(child);
  child.stdio[3].once('data', () => {
    if (THIS_SYSTEM.whyNot('pause') === undefined) THIS_SYSTEM.pause(child);
    console.log(child.pid);
  });`;

test('a child that is busy and paused ends when its parent is killed', async () => {
  const hook = join(__dirname, '..', '..', 'harness', 'typescript', 'register.js');
  const parent = spawn(process.execPath, ['-r', hook, '-e', PARENT], { cwd: __dirname });
  const child = Number(String(await once(parent.stdout, 'data')));
  parent.kill('SIGKILL');
  // The child shares the parent's output, so the pipe closes when both have ended.
  let hasSurvived = false;
  const timer = setTimeout(() => (hasSurvived = process.kill(child, 'SIGKILL')), 20_000);
  await once(parent, 'close');
  clearTimeout(timer);
  expect(hasSurvived).toBe(false);
});
