/**
 * Goal: a grade that is killed leaves no process behind. Method: kill the grade while its type check and its workers
 * are running, with one worker in an endless loop. Then wait until all of these processes have ended.
 */
import { execFileSync } from 'node:child_process';

import { inDelete } from '#grader/run/testing/broken-solution';

import { startTypekv } from './testing/run-typekv';

/** Enough polls to wait for at least a minute. */
const TRIES_MAX = 600;

/** The running processes, without zombies. */
function processes(): { id: number; parent: number; command: string }[] {
  return execFileSync('ps', ['-A', '-o', 'pid=,ppid=,stat=,args='], { encoding: 'utf8' })
    .split('\n')
    .flatMap((line) => {
      const [, id, parent, state, command] = /^\s*(\d+)\s+(\d+)\s+(\S+)\s+(.*)$/.exec(line) ?? [];
      return id === undefined || state!.startsWith('Z')
        ? []
        : [{ id: Number(id), parent: Number(parent), command: command! }];
    });
}

const soon = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 100));

test('a grade that is killed leaves no worker and no type check behind', async () => {
  const spinning = inDelete('    for (;;);');
  const child = startTypekv('grade', 'lab1', '--solution', spinning.folder, '--seeds', '1000000', '--workers', '2');
  const children = (): number[] => processes().flatMap(({ id, parent }) => (parent === child.pid ? [id] : []));
  // Wait for two workers and the type check.
  while (children().length < 3) await soon();
  const started = children();
  child.kill('SIGKILL');
  const left = (): string[] => processes().flatMap(({ id, command }) => (started.includes(id) ? [command] : []));
  for (let tries = 0; tries < TRIES_MAX && left().length > 0; tries++) await soon();
  spinning.discard();
  expect(left()).toEqual([]);
});
