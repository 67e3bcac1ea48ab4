import { spawnSync } from 'node:child_process';

import { runInstall } from './package-manager';

jest.mock('node:child_process');

/** Lets each command that prefers the cache fail with this output. Returns the list that receives the commands. */
function failFromCache(stderr: string | undefined): string[] {
  const commands: string[] = [];
  jest.mocked(spawnSync).mockImplementation((command) => {
    commands.push(command);
    const fails = stderr !== undefined && command.split(' ').includes('--prefer-offline');
    return { status: fails ? 1 : 0, stdout: '', stderr } as never;
  });
  return commands;
}

test('a full cache is enough, and no setting omits packages', () => {
  const commands = failFromCache(undefined);
  runInstall('npm', '.');
  expect(commands).toEqual([expect.stringMatching(/--include=dev --include=optional .*--prefer-offline$/)]);
});

test.each([
  ['npm', 'npm error code ETARGET'],
  ['npm', 'npm error code ERESOLVE'],
  ['npm', ''],
  ['pnpm', 'ERR_PNPM_NO_MATCHING_VERSION'],
] as const)('%s refreshes its cache after the output "%s"', (manager, output) => {
  const commands = failFromCache(output);
  runInstall(manager, '.');
  expect(commands[1]).toContain('--prefer-offline=false');
});

test('without a network, the user does not wait twice', () => {
  const commands = failFromCache('npm error code ENOTFOUND');
  expect(() => runInstall('npm', '.')).toThrow('ENOTFOUND');
  expect(commands).toHaveLength(1);
});
