/**
 * Goal: a process that exits never loses output silently. Method: a program writes more than a pipe can buffer, to slow
 * or closed readers and to full disks.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';

const folder = folderForFile();

const BYTES = 1_000_000;

/** Ends with exit code 0, or with 7 and the code of the error if some output could not be written. */
const PROGRAM = `
  const { guardOutput, outputWritten } = require(${JSON.stringify(join(__dirname, 'process-output.ts'))});
  guardOutput();
  process.stdout.write('x'.repeat(${BYTES} / 2));
  setImmediate(() => {
    process.stdout.write('x'.repeat(${BYTES} / 2));
    outputWritten().then((error) => {
      if (error !== undefined) process.stderr.write(error.cause.code);
      process.exit(error === undefined ? 0 : 7);
    });
  });
`;

/**
 * Runs a shell command in which `program` runs `PROGRAM`, and `$file` is a temporary file. With `pipefail`, a pipeline
 * reports the program's exit code.
 */
function run(command: string): readonly unknown[] {
  const env = { ...process.env, node: process.execPath, code: PROGRAM, file: join(folder, 'file') };
  const script = `set -o pipefail; program() { "$node" -r ./harness/typescript/register.js -e "$code"; }; ${command}`;
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { encoding: 'utf8', env });
  return [status, stdout.trim(), stderr];
}

test.each([
  ['a slow reader gets every byte', 'program | (sleep 0.3; wc -c)', [0, String(BYTES), '']],
  ['a reader that ends early is an error', 'program | head -c 3', [7, 'xxx', 'EPIPE']],
  ['a file gets every byte', 'program > "$file"; wc -c < "$file"', [0, String(BYTES), '']],
  ['a disk that is full is an error', 'program > /dev/full', [7, '', 'ENOSPC']],
  ['a disk with room for a part of the output is an error', '(ulimit -f 16; program > "$file")', [7, '', 'EFBIG']],
])('%s', (_, command, expected) => {
  expect(run(command)).toEqual(expected);
});
