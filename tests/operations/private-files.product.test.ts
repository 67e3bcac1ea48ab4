/**
 * Goal: other users of the machine can read no data that a command stores. Method: run the commands with a umask that
 * hides nothing, and list the files that others can read. If the tests run as root, a real second user tries that.
 */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { bytesOf } from '#kit/bytes';
import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { callCluster } from '#server/supervisor/control-client';
import { freePorts } from '#server/supervisor/free-ports';
import { CheckoutProgram } from '#tools/release/checkout-program';

const NOBODY = 65_534;
const SECRET = 'private-value';
const REFERENCE = ['--solution', 'reference'];

let home: string;
let typekv: CheckoutProgram;
let umask: number;

const modeOf = (path: string): number => fs.statSync(join(home, path)).mode & 0o777;

function othersCanRead(path: string): boolean {
  if (process.getuid?.() === 0)
    return spawnSync('cat', [join(home, path)], { uid: NOBODY, gid: NOBODY, stdio: 'ignore' }).status === 0;
  const canEnter = (folder: string): boolean =>
    folder === '.' || ((modeOf(folder) & 0o011) !== 0 && canEnter(dirname(folder)));
  return (modeOf(path) & 0o044) !== 0 && canEnter(dirname(path));
}

function files(): string[] {
  const paths = fs.readdirSync(home, { recursive: true, encoding: 'utf8' });
  return paths.filter((path) => fs.statSync(join(home, path)).isFile());
}

describe('with an open umask', () => {
  beforeEach(() => {
    umask = process.umask(0o002);
    home = fs.mkdtempSync(join(tmpdir(), 'typekv-private-'));
    fs.chmodSync(home, 0o755);
    fs.writeFileSync(join(home, 'public'), '');
    typekv = new CheckoutProgram(PROJECT_ROOT, home);
  });

  afterEach(async () => {
    await typekv.stop();
    for (const directory of ['.cluster', 'made']) await callCluster(join(home, directory), 'POST', '/stop');
    process.umask(umask);
    fs.rmSync(home, { recursive: true });
  });

  test('others can read no file of a cluster, a joined machine, an export, a feed or a recovery', async () => {
    const port = await freePorts(4);
    // The first store that joins gets the id 1000.
    fs.mkdirSync(join(home, 'made', 'store-1000'), { recursive: true });
    await typekv.run(['cluster', '--detach', ...REFERENCE, '--stores=1', '--replicas=1', `--base-port=${port}`]);
    await typekv.run(['kv', 'put', 'card', SECRET]);
    await typekv.run(['kv', 'export', 'new.jsonl']);
    fs.writeFileSync(join(home, 'existing.jsonl'), '');
    await typekv.run(['kv', 'export', 'existing.jsonl']);
    const output = fs.openSync(join(home, 'redirected.jsonl'), 'w');
    spawnSync(process.execPath, [join(PROJECT_ROOT, 'typekv'), 'kv', 'export'], { cwd: home, stdio: [0, output, 2] });
    fs.closeSync(output);
    await typekv.run(['changefeed', ...REFERENCE, '--once', '--position', 'position']);
    const made = ['--directory', 'made'];
    const joining = ['join', `127.0.0.1:${port}`, `--base-port=${port + 1}`];
    await typekv.run(['cluster', ...joining, '--detach', ...REFERENCE, ...made]);
    await typekv.run(['cluster', 'add-store', ...made]);
    for (const place of [made, []]) await typekv.run(['cluster', 'stop', ...place]);
    expect(files().filter(othersCanRead)).toEqual(['public']);

    fs.rmSync(join(home, '.cluster'), { recursive: true });
    RELEASED_FILES.of('0.7.0').restore(join(home, 'old'), 'data');
    for (const id of [2, 3]) fs.rmSync(join(home, 'old', `store-${id}`), { recursive: true });
    const record = JSON.parse(fs.readFileSync(join(home, 'old/cluster.json'), 'utf8')) as object;
    const stores = [0, 1, 2].map((i) => `127.0.0.1:${port + i}`);
    fs.writeFileSync(join(home, 'old/cluster.json'), JSON.stringify({ ...record, stores }));
    await typekv.run(['cluster', 'recover', '--directory', 'old', '--yes']);
    expect(files().filter((path) => /^old\/.*\//.test(path) && othersCanRead(path))).toEqual([]);
    expect([modeOf('made'), modeOf('old/store-4')]).toEqual([0o775, 0o700]);
  });

  test.each(['level', 'lab7a'])('others can read no data of serve with %s, even in an open folder', async (engine) => {
    const address = `127.0.0.1:${await freePorts(1)}`;
    const serve = async (folder: string): Promise<void> => {
      await typekv.start(['serve', ...REFERENCE, '--listen', address, '--engine', engine, '--dir', folder], 'serves');
      const client = new GrpcRawClient(address);
      await client.put({ key: bytesOf('card'), value: bytesOf(SECRET) }).finally(() => client.close());
      await typekv.stop();
    };
    await serve('new');
    await serve('.');
    expect(files().filter(othersCanRead)).toEqual(['public']);
    expect([modeOf('new'), modeOf('.')]).toEqual([0o700, 0o755]);

    // The second start moves the value into a table. Then the files get the permissions that 0.10.0 gave them.
    await serve('new');
    spawnSync('chmod', ['-R', 'go+rX', join(home, 'new')]);
    await serve('new');
    const withSecret = files().filter((path) => fs.readFileSync(join(home, path)).includes(SECRET));
    expect(withSecret).not.toEqual([]);
    expect(withSecret.filter(othersCanRead)).toEqual([]);
  });
});
