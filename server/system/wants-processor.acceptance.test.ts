import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';

import { wantsProcessor } from './wants-processor';

test('on Linux, a process that computes wants the processor', () => {
  expect(wantsProcessor(process.pid)).toBe(process.platform === 'linux');
});

test('a process that is blocked, or has ended, does not want the processor', async () => {
  const block = "fs.writeSync(1, '.'); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)";
  const child = spawn(process.execPath, ['-e', block]);
  await once(child.stdout, 'data');
  while (wantsProcessor(child.pid!)) await setTimeout(5);
  expect(child.kill()).toBe(true);
  await once(child, 'exit');
  expect(wantsProcessor(child.pid!)).toBe(false);
});
