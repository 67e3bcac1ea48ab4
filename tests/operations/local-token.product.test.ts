/**
 * Goal: if the system does not tell who connects, every kind of server has a secret, and its owner can still use it.
 * Method: the real commands, without the kernel's table of sockets.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { freePorts } from '#server/supervisor/free-ports';

import { tryGet, tryLogin, UnknownUsers } from './testing/unknown-users';

const ALLOW = '--allow-other-users';
const NO_TOKEN = expect.stringContaining('no token');

let system: UnknownUsers;
let port: number;

beforeEach(async () => {
  system = new UnknownUsers();
  port = await freePorts(2);
});
afterEach(() => system.remove('a', 'b'));

const secretIn = (file: string): string => /[\da-f]{32}/.exec(readFileSync(resolve(system.folder, file), 'utf8'))![0];
const cluster = (directory: string, ...words: string[]): string[] => [
  ...['cluster', ...words, '--detach', '--solution=reference', `--directory=${directory}`],
];
const first = (...words: string[]): string[] => cluster('a', '--stores=1', `--base-port=${port}`, ...words);
const joining = (...words: string[]): string[] =>
  cluster('b', 'join', `127.0.0.1:${port}`, `--base-port=${port + 1}`, ...words);

test.each(['level', 'lab7a', 'mem'])('serve with the engine %s needs the token whose file it names', async (engine) => {
  const words = ['serve', '--solution=reference', `--engine=${engine}`, `--listen=127.0.0.1:${port}`];
  for (let start = 0; start < 2; start++) {
    const file = /token in (.*)/.exec(await system.typekv.start(words, 'token in'))![1]!;
    expect([await tryGet(port), await tryGet(port, secretIn(file))]).toEqual([NO_TOKEN, 'answered']);
    await system.typekv.stop();
    expect(existsSync(file)).toBe(engine !== 'mem');
  }
  await system.typekv.start([...words, ALLOW], 'serves');
  expect(await tryGet(port)).toBe('answered');
});

test('sql in memory needs the password of a temporary file, or the given one, or none with the option', async () => {
  const { typekv, folder } = system;
  const start = (...words: string[]): Promise<string> =>
    typekv.start(['sql', '--memory', '--solution=reference', `--port=${port}`, ...words], 'Ctrl-C');
  const denied = expect.stringContaining('Access denied');
  const file = /--defaults-extra-file=(\S+)/.exec(await start())![1]!;
  expect([await tryLogin(port), await tryLogin(port, secretIn(file))]).toEqual([denied, 'answered']);
  await typekv.stop();
  expect(existsSync(file)).toBe(false);

  writeFileSync(join(folder, 'password'), 'a'.repeat(32));
  await start('--token-file=password');
  expect([await tryLogin(port), await tryLogin(port, secretIn('password'))]).toEqual([denied, 'answered']);
  await typekv.stop();

  await start(ALLOW);
  expect(await tryLogin(port)).toBe('answered');
});

test('a second directory joins with the token of the first one, and keeps it', async () => {
  const { typekv } = system;
  await typekv.run(first());
  expect(await typekv.print(...joining())).toMatch(/no token.*local-token.*--token-file/s);
  await typekv.run(joining('--token-file=a/local-token'));
  await typekv.run(['cluster', 'stop', '--directory=b']);
  await typekv.run(cluster('b'));
  await typekv.run(['kv', 'put', 'key', 'value', '--directory=b']);
  expect(await tryGet(port + 1)).toEqual(NO_TOKEN);
  const get = ['kv', 'get', 'key', '--token-file=b/local-token'];
  expect(await typekv.run([...get, `--address=127.0.0.1:${port + 1}`])).toBe('value\n');
});

test('directories that have no common token start only with the option, until each is given one', async () => {
  const { typekv, folder } = system;
  await typekv.run(first(ALLOW));
  expect(await typekv.print(...joining())).toMatch(/demands none.*--allow-other-users/s);
  await typekv.run(joining(ALLOW));
  await typekv.run(['cluster', 'status', '--directory=a']);
  await typekv.run(['kv', 'put', 'key', 'value', '--directory=b']);
  await typekv.run(['cluster', 'stop', '--directory=b']);
  expect(await typekv.print(...cluster('b'))).toMatch(/same in all directories.*--token-file/s);

  writeFileSync(join(folder, 'secret'), 'a'.repeat(32));
  await typekv.run(cluster('b', '--token-file=secret', ALLOW));
  for (const [directory, ...words] of [['a', '--token-file=secret'], ['b']]) {
    await typekv.run(['cluster', 'stop', `--directory=${directory}`]);
    await typekv.run(cluster(directory!, ...words));
  }
  rmSync(join(folder, 'secret'));
  expect([await tryGet(port), await tryGet(port + 1)]).toEqual([NO_TOKEN, NO_TOKEN]);
  expect(await typekv.run(['kv', 'get', 'key', '--directory=a'])).toBe('value\n');
});
