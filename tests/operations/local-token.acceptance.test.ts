/**
 * Goal: if the system does not tell who connects, only clients that can read a cluster's directory get at its data.
 * Method: the real commands, without the kernel's table of sockets.
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { connect, textOf } from '#server/connect/connect';
import { readControlFile } from '#server/directory/control-file';
import { freePorts } from '#server/supervisor/free-ports';

import { tryGet, tryLogin, UnknownUsers } from './testing/unknown-users';

let system: UnknownUsers;
beforeEach(() => void (system = new UnknownUsers()));
afterEach(() => system.remove('.cluster'));

test("stores, SQL and metrics need a secret, which the owner's clients find in private files", async () => {
  const { typekv, folder } = system;
  const [port, directory] = [await freePorts(2), join(folder, '.cluster')];
  await typekv.run(['cluster', '--detach', '--solution=reference', '--stores=1', `--base-port=${port}`]);
  const token = readFileSync(join(directory, 'local-token'), 'utf8').trim();
  expect([await tryGet(port), await tryGet(port, 'x'.repeat(32)), await tryGet(port, token)]).toEqual([
    expect.stringMatching(/no token.*local-token/),
    expect.stringMatching(/token is wrong/),
    'answered',
  ]);

  await typekv.run(['kv', 'put', 'greeting', 'hello', `--address=127.0.0.1:${port}`]);
  const db = await connect({ directory });
  expect(textOf(await db.raw.get('greeting').finally(() => db.close()))).toBe('hello');

  const printed = await typekv.start(['sql', '--solution=reference', `--port=${port + 1}`], 'Ctrl-C');
  const loginFile = /--defaults-extra-file=(\S+)/.exec(printed)![1]!;
  expect(readFileSync(loginFile, 'utf8')).toBe(`[client]\npassword="${token}"\n`);
  expect([await tryLogin(port + 1), await tryLogin(port + 1, token)]).toEqual([
    expect.stringContaining('Access denied'),
    'answered',
  ]);

  expect([loginFile, join(directory, 'local-token')].map((file) => statSync(file).mode & 0o777)).toEqual([
    0o600, 0o600,
  ]);
  expect(printed + readFileSync(join(directory, 'output.txt'), 'utf8')).not.toContain(token);
  const control = readControlFile(directory)!;
  const metrics = async (headers = {}): Promise<number> =>
    (await fetch(`http://127.0.0.1:${control.port}/metrics`, { headers })).status;
  expect([await metrics(), await metrics({ authorization: `Bearer ${control.token}` })]).toEqual([403, 200]);
});
