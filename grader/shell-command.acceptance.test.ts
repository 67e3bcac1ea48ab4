import { execFileSync } from 'node:child_process';

import { breakCommand, shellCommand } from './shell-command';

const WORDS = [
  'printf',
  '%s\\n',
  '--test',
  'a-name-of-some-length',
  '--solution',
  "Ann's -- own --folder",
  '--seed',
  '1',
];

test('a shell reads the lines of a broken command as the same words', () => {
  const lines = breakCommand(shellCommand(WORDS, 'linux'), 44, 'linux');
  expect(lines.map(({ length }) => length <= 44)).toEqual([true, true, true]);
  const printed = execFileSync('sh', ['-c', lines.join('\n')], { encoding: 'utf8' });
  expect(printed.trimEnd().split('\n')).toEqual(WORDS.slice(2));
});

test('on Windows, the words that PowerShell would change are quoted', () =>
  expect(shellCommand(['lab1', 'a,b', 'my kv (1)', "Ann's $5"], 'win32')).toBe(`lab1 "a,b" "my kv (1)" 'Ann''s $5'`));

test('on Windows a command stays on one line', () => {
  const command = shellCommand(WORDS, 'win32');
  expect(breakCommand(command, 44, 'win32')).toEqual([command]);
});
