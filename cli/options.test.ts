/**
 * Goal: no value of a repeated option is silently dropped. Method: parse command lines as the program does, without
 * running the command.
 */
import { Command } from 'commander';

import { integer, listOption, reportReplacedValues, testOption } from './options';

function parse(line: string): { readonly flags: object; readonly warnings: readonly string[] } {
  const command = new Command()
    .argument('[parts...]')
    .addOption(testOption())
    .addOption(listOption('--assume <parts>', 'parts'));
  command
    .option('--seed <n>', 'a seed', integer)
    .option('--fresh', 'all tests')
    .option('--guided')
    .option('--no-guided');
  const warnings: string[] = [];
  reportReplacedValues(command, (warning) => warnings.push(warning));
  return { flags: command.parse(line.split(' '), { from: 'user' }).opts(), warnings };
}

test('one --test is a text, and several are a list', () => {
  expect(parse('lab1 --test put').flags).toEqual({ test: 'put' });
  expect(parse('--test put --test scan --test get lab1')).toEqual({
    flags: { test: ['put', 'scan', 'get'] },
    warnings: [],
  });
});

test('lists of parts are joined', () =>
  expect(parse('--assume lab1 --assume lab2,lab3')).toEqual({ flags: { assume: 'lab1,lab2,lab3' }, warnings: [] }));

test('a list may have the spaces that PowerShell makes of its commas', () => {
  const command = new Command().addOption(listOption('--assume <parts>', 'parts'));
  const words = ['--assume', 'lab1 lab2a', '--assume', 'lab2b, lab2c'];
  expect(command.parse(words, { from: 'user' }).opts()).toEqual({ assume: 'lab1,lab2a,lab2b,lab2c' });
});

test('of any other option, the last value counts, and a warning names the one before', () => {
  expect(parse('--seed 1 --seed 12')).toEqual({
    flags: { seed: 12 },
    warnings: ['--seed is repeated: only 12 counts, not 1.'],
  });
  expect(parse('--guided --no-guided').warnings).toEqual([expect.stringContaining('not --guided')]);
  expect(parse('--seed 1 --seed 1 --fresh --fresh').warnings).toEqual([]);
});
