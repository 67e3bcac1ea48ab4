/**
 * Goal: `torture` works, and what was acknowledged survives the death of all processes. The faults last for seconds;
 * make longer runs by hand.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';

import { ended, runTypekv, startTypekv } from '../cli/testing/run-typekv';

test('a cluster whose stores are all killed under load loses nothing, also in its feed and export', async () => {
  const { status, stdout, stderr } = await runTypekv('torture', '--stores', '2', '--seconds', '1', '--faults', 'all');
  expect(stderr).toBe('');
  expect(stdout).toContain('kill all stores');
  expect(stdout).toContain('faults      2 kills');
  expect(stdout).toContain('2 stores run on 2 machines');
  for (const line of ['sql', 'feed', 'export']) expect(stdout).toMatch(new RegExp(`^${line} +[1-9]`, 'm'));
  expect(stdout).toContain('PASSED');
  expect(status).toBe(EXIT.pass);
});

test.each(['blackhole', 'forget', 'mute', 'clients'])(
  'the replicas catch up, and the old clients work, after the fault %s has lost connections',
  async (kind) => {
    const { status, stdout, stderr } = await runTypekv('torture', '--stores', '3', '--seconds', '1', '--faults', kind);
    expect(stderr).toBe('');
    expect(stdout).not.toContain('FOUND');
    expect(stdout).toMatch(new RegExp(`^by kind +${kind} [1-9]`, 'm'));
    expect(status).toBe(EXIT.pass);
  },
);

test('Ctrl-C leaves no process and no folder behind, however often it is pressed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-interrupted-'));
  const before = process.env['TMPDIR'];
  process.env['TMPDIR'] = folder;
  const run = startTypekv('torture', '--stores', '1', '--seconds', '60', '--faults', 'kill');
  if (before === undefined) delete process.env['TMPDIR'];
  else process.env['TMPDIR'] = before;
  let presses: NodeJS.Timeout | undefined;
  run.stdout!.on('data', (text: Buffer) => {
    if (text.includes('kill store')) presses ??= setInterval(() => run.kill('SIGINT'), 50);
  });
  const { status, stderr } = await ended(run);
  clearInterval(presses);
  expect(stderr).toBe('');
  // After the cleanup, the signal itself may end the process, which then has no exit code.
  expect([EXIT.interrupted, null]).toContain(status);
  expect(readdirSync(folder)).toEqual([]);
  expect(execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' })).not.toContain(folder);
  rmSync(folder, { recursive: true });
});
