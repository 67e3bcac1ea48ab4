/** Goal: the options of `gradescope` reach the autograder. Method: run the command with a fake archive. */
import { join } from 'node:path';

import { Command } from 'commander';

import { EXIT } from '#cli/exit-codes';
import { printError } from '#cli/print';
import { gradeOptionWords } from '#grader/run/plan/grade-options';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { SAMPLE_OPTIONS } from '#teach/class/testing/sample-options';
import { define } from '#teach/commands/gradescope';

import { autograderArchive } from './autograder-archive';

jest.mock('./autograder-archive', () => ({ autograderArchive: jest.fn(async () => new Uint8Array()) }));
jest.mock('#cli/print');

const folder = makeTemporaryFolder('typekv-test-');
afterAll(() => removeFolder(folder));
beforeEach(() => jest.clearAllMocks());

async function gradescope(...words: string[]): Promise<Parameters<typeof autograderArchive>[0]> {
  const command = new Command();
  const action = define(command) as (parts: string[], flags: object) => Promise<number>;
  command.parse(['lab1', '--out', join(folder, 'autograder.zip'), ...words], { from: 'user' });
  expect(await action(command.args, command.opts())).toBe(EXIT.pass);
  return jest.mocked(autograderArchive).mock.lastCall![0];
}

test.each(SAMPLE_OPTIONS)('the autograder grades with %s', async (_, options) => {
  const words = gradeOptionWords(options);
  expect((await gradescope(...words)).words).toEqual(['lab1', ...words]);
});

test.each([
  [40, 0],
  [41, 1],
])('a timeout of %i minutes is used, with %i warnings', async (minutes, warnings) => {
  expect((await gradescope('--timeout', `${minutes}`)).seconds).toBe(minutes * 60 - 30);
  expect(printError).toHaveBeenCalledTimes(warnings);
});
