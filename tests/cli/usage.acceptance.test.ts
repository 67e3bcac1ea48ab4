/**
 * Goal: a wrong command line ends with the exit code for usage, and the message says what is wrong and what is valid.
 */
import { tmpdir } from 'node:os';

import { EXIT } from '#cli/exit-codes';
import { makeProgram } from '#cli/program';

import { callTypekv } from './testing/call-typekv';
import { runNpm, runNpx, runTypekv } from './testing/run-typekv';

test.each([
  ['an unknown part', ['grade', 'lab9'], ["'lab9'", 'lab1']],
  ['an unknown part to assume', ['grade', '--assume', 'lab9'], ["'lab9'", 'lab1']],
  [
    'an unknown option',
    ['grade', 'lab1', '--sed', '7'],
    ["unknown option '--sed'", 'Did you mean --seed?', 'npx typekv grade --help'],
  ],
  ['an unknown test', ['grade', 'lab1', '--test', 'nonesuch'], ["No test matches 'nonesuch'", 'lab1/put-then-get: ']],
  [
    'a seed that is not a number',
    ['grade', 'lab1', '--seed', 'seven'],
    ["argument 'seven' is invalid. Expected a whole number."],
  ],
  ['an option without its value', ['grade', 'lab1', '--seed'], ["option '--seed <n>' argument missing"]],
  ['no workers', ['grade', 'lab1', '--workers', '0'], ['Expected a whole number above 0.']],
  ['an unknown command', ['grad'], ["unknown command 'grad'", 'Did you mean grade?', 'npx typekv --help']],
  ['a part without its prefix', ['grade', '2b'], ["Unknown part '2b'. Did you mean lab2b?"]],
  ['a part in capitals', ['grade', 'Lab-2B'], ['Did you mean lab2b?']],
  ['the folder of a part', ['grade', 'labs/lab2a/'], ['Did you mean lab2a?']],
  ['no command', [], ['Commands for students:', 'npx typekv COMMAND --help', 'New here? Run: npx typekv docs start']],
  ['a solution that does not exist', ['grade', '--solution', '/no/such/folder'], ['/no/such/folder']],
  ['a solution without parts', ['grade', '--solution', '/bin'], ['labs/lab1/']],
  [
    'results that cannot be written',
    ['grade', 'lab1', '--json', '/no/such/folder/r.json'],
    ['--json /no/such/folder/r.json: '],
  ],
  ['a folder for results', ['grade', 'lab1', '--junit', tmpdir()], ['--junit ']],
  ['an unknown mutant', ['zoo', '--bug', 'nonesuch'], ["No mutant matches 'nonesuch'", 'lab1/delete-does-nothing']],
  ['--base without --rebase', ['zoo', '--base', 'HEAD'], ['--base has no effect without --rebase.']],
  [
    'histories that are missing',
    ['bench', '--only', 'linearizability', '--histories', '/no/such/folder'],
    ['there is no folder etcd/'],
  ],
  ['unknown figures', ['bench', '--only', 'nonesuch'], ['Allowed choices are grade, simulation']],
] as const)('%s', async (_, words, expected) => {
  const { status, stdout, stderr } = await callTypekv(...words);
  expect([status, stdout]).toEqual([EXIT.usage, '']);
  for (const text of expected) expect(stderr).toContain(text);
  // The message contains no stack trace and no name of an error class.
  expect(stderr).not.toMatch(/^ +at |\w+Error: /m);
});

test.each([
  ['--seed 7', ['lab1', '--seed', '7'], '--seed as its own option and did not pass it on'],
  [
    'several options',
    ['lab1', '--test', 'scan', '--seed', '7'],
    '--test and --seed as its own options and did not pass them on',
  ],
])('through npm without --: %s', async (_, words, taken) => {
  const { status, stdout, stderr } = await runNpm('grade', ...words);
  expect(status).not.toBe(EXIT.pass);
  // Expect either our message or npm's error code: npm 12 rejects unknown options before TypeKV starts.
  const command = `npx typekv grade ${words.join(' ')}`;
  const message = `npm took ${taken}. Run:\n${command}\n`;
  expect([message, 'EUNKNOWNCONFIG'].filter((text) => stderr.includes(text))).toHaveLength(1);
  // Nothing was graded.
  expect(stdout).not.toContain('points');
});

test('the suggestion for a mistyped command does not scroll away', async () => {
  const { status, stdout, stderr } = await runTypekv('grad');
  expect([status, stdout]).toEqual([EXIT.usage, '']);
  expect(stderr).toBe("unknown command 'grad'\n(Did you mean grade?)\nFor help, run: npx typekv --help\n");
});

test('npx passes options on', async () => {
  const words = [
    'lab1',
    '--solution',
    'reference',
    '--test',
    'put-then-get',
    '--seed',
    '7',
    '--workers',
    '1',
    '--no-type-check',
  ];
  const { status, stdout } = await runNpx('grade', ...words);
  expect([status, stdout]).toEqual([EXIT.pass, expect.stringContaining('3 of 3 points')]);
});

test('the help of each command fits into 80 columns', () => {
  const program = makeProgram(() => undefined);
  const lines = [program, ...program.commands].flatMap((command) => command.helpInformation().split('\n'));
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});
