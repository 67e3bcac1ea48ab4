/**
 * Goal: servers stop at the first value whose checksum does not match. Method: give them a
 * wrong value in valid files, as a compaction of a damaged table leaves it, so that only the read can notice it.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { bytesOf } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { withLevel } from '#server/leveldb/testing/old-database';
import { freePorts } from '#server/supervisor/free-ports';
import { callTypekv } from '#tests/cli/testing/call-typekv';
import { CheckoutProgram } from '#tools/release/checkout-program';

const typekv = new CheckoutProgram(PROJECT_ROOT);
const DAMAGE = 'cannot be used: a key or its value is damaged';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'typekv-checksums-'));
  RELEASED_FILES.of('0.9.0').restore(directory, 'data');
});

afterEach(async () => {
  await typekv.stop();
  rmSync(directory, { recursive: true });
});

function changeValue(folder: string): Promise<void> {
  const key = encodeColumnFamilyKey('default', bytesOf('key-1'));
  return withLevel(folder, async (database) => {
    const stored = (await database.get(key))!;
    stored[0]! ^= 1;
    await database.put(key, stored);
  });
}

test('serve prints its migration, and ends when it reads a changed value', async () => {
  const folder = join(directory, 'store-1');
  const address = `127.0.0.1:${await freePorts(1)}`;
  const serve = ['serve', '--solution', 'reference', '--dir', folder, '--listen', address];
  await typekv.start(serve, `Migrated ${folder} to data format 3.\nTypeKV serves`);
  await typekv.stop();
  await changeValue(folder);

  let printed: string | undefined;
  void typekv.print(...serve).then((text) => (printed = text));
  const answers: unknown[] = [];
  for (; printed === undefined; await sleep(100)) {
    const client = new GrpcRawClient(address);
    await client.get({ cf: 'default', key: bytesOf('key-1') }).then(
      (value) => answers.push(value),
      () => undefined,
    );
    client.close();
  }
  expect(answers).toEqual([]);
  expect(printed).toContain(`The server has stopped: the database in ${folder} ${DAMAGE}`);
});

test('a store that reads a changed value stops', async () => {
  const cluster = ['cluster', '--solution', 'reference', '--directory', directory];
  await typekv.start([...cluster, '--base-port', String(await freePorts(3))], 'Up: store');
  await typekv.stop();
  for (const id of [1, 2, 3]) await changeValue(join(directory, `store-${id}`));

  await typekv.start(cluster, 'Up: store');
  const got = await callTypekv('kv', 'get', 'key-1', '--timeout', '2', '--directory', directory);
  expect(got).toMatchObject({ status: 1, stdout: '' });
  const { stdout } = await callTypekv('cluster', 'status', '--json', '--directory', directory);
  expect(stdout).toContain(DAMAGE);
});
