/**
 * Goal: the password of a queue comes from a file, and appears nowhere else.
 * Method: run the commands with a real Redis, whose users have passwords with special characters.
 */
import { writeFileSync } from 'node:fs';
import { spawn } from 'node:child_process';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { RedisServer, withRedis } from '#teach/class/testing/redis-server';

import { callTypekv } from './testing/call-typekv';
import { untilPrinted, withoutNpm } from './testing/run-typekv';

const PASSWORD = ' s3cret: /?#@%41+&"\\é€ ';

let home: string;
beforeAll(() => (home = makeTemporaryFolder('typekv-password-')));
afterAll(() => removeFolder(home));

function write(content: string | Buffer): string {
  writeFileSync(join(home, 'password'), content);
  return join(home, 'password');
}

test.each([
  'redis://:s3cret@127.0.0.1:1',
  'rediss://user:s3cret@127.0.0.1:1/2',
  'redis://127.0.0.1:1?password=s3cret',
  'redis://127.0.0.1:1/?db=1&pas%73word=s3cret',
  'redis://127.0.0.1:1?sentinelPassword=s3cret',
  'redis://:s3cret/#@127.0.0.1:1',
  ':s3cret@127.0.0.1:1',
  '//:s3cret@127.0.0.1:1',
])('every command refuses %s, names the option for the file, and does not repeat the password', async (url) => {
  for (const command of ['class a --dry-run', 'exam a', 'soak lab1', 'worker']) {
    // The warning about a repeated option names both values.
    const { status, stdout, stderr } = await callTypekv(
      ...command.split(' '),
      '--queue',
      url,
      '--queue',
      'redis://127.0.0.1:1',
    );
    expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining('--queue-password-file')]);
    expect(stdout + stderr).not.toContain('s3cret');
  }
});

test.each([
  ['is empty', '\r\n', 'expected one line'],
  ['has two lines', 's3cret\ns3cret\n', 'expected one line'],
  ['is not UTF-8', Buffer.from('s3cret\xe9', 'latin1'), 'UTF-8'],
  ['is missing', undefined, 'cannot be read'],
])('a file that %s is refused', async (_, content, reason) => {
  const file = content === undefined ? join(home, 'missing') : write(content);
  const { status, stderr } = await callTypekv(
    'soak',
    'lab1',
    '--queue',
    'redis://127.0.0.1:1',
    '--queue-password-file',
    file,
  );
  expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining(reason)]);
  expect(stderr).not.toContain('s3cret');
});

withRedis().describe('a server with passwords', () => {
  let server: RedisServer;
  beforeAll(async () => {
    server = await RedisServer.start();
    server.command('acl', 'setuser', 'staff', 'on', `>${PASSWORD}2`, '~*', '&*', '+@all');
    server.command('config', 'set', 'requirepass', PASSWORD);
  });
  afterAll(() => server.stop());

  async function workerOutput(url: string, content: string | Buffer): Promise<string> {
    const env = { ...withoutNpm(), TYPEKV_QUEUE_PASSWORD_FILE: write(content) };
    const words = [join(PROJECT_ROOT, 'typekv'), 'worker', '--allow-no-sandbox', '--queue', url];
    const worker = spawn(process.execPath, words, { env });
    return untilPrinted(worker, /Waiting for jobs/).finally(() => worker.kill('SIGKILL'));
  }

  test('accepts a worker whose file has the password, with any line ending and encoding', async () => {
    const outputs = [
      await workerOutput(server.url, `${PASSWORD}\n`),
      await workerOutput(server.url.replace('//', '//staff@'), `\ufeff${PASSWORD}2\r\n`),
      await workerOutput(`${server.url}/1?username=staff`, Buffer.from(`\ufeff${PASSWORD}2`, 'utf16le')),
    ];
    expect(outputs).toEqual(Array(3).fill(expect.stringContaining('Waiting for jobs')));
  });

  test('refuses a wrong password, and the message names the option', async () => {
    expect(await workerOutput(server.url, 's3cret')).toMatch(/^(?![^]*s3cret)[^]*login.*--queue-password-file/);
  });
});
