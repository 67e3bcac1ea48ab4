/** Goal: servers keep data in memory only on request. Method: run them in an empty folder, with their defaults. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { bytesOf, textOf } from '#kit/bytes';
import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { freePorts } from '#server/supervisor/free-ports';
import { CheckoutProgram } from '#tools/release/checkout-program';

let folder: string;
let typekv: CheckoutProgram;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'typekv-on-disk-'));
  typekv = new CheckoutProgram(PROJECT_ROOT, folder);
});

afterEach(async () => {
  await typekv.stop();
  await typekv.print('cluster', 'stop');
  rmSync(folder, { recursive: true });
});

test.each([
  { options: [], said: 'data on disk in .serve', value: 'kept', files: ['.serve'] },
  { options: ['--engine', 'mem'], said: 'data in memory', value: undefined, files: [] },
])('serve says "$said", and has the value $value after a restart', async ({ options, said, value, files }) => {
  const address = `127.0.0.1:${await freePorts(1)}`;
  const serving = async <Result>(use: (client: GrpcRawClient) => Promise<Result>): Promise<Result> => {
    await typekv.start(['serve', '--solution', 'reference', '--listen', address, ...options], said);
    const client = new GrpcRawClient(address);
    const result = await use(client).finally(() => client.close());
    await typekv.stop();
    return result;
  };
  const key = bytesOf('key');
  await serving((client) => client.put({ key, value: bytesOf('kept') }));
  const found = await serving((client) => client.get({ key }));
  expect(found && textOf(found)).toBe(value);
  expect(readdirSync(folder)).toEqual(files);
});

test('sql without a running cluster ends with a command that starts it, and names --memory', async () => {
  const port = await freePorts(2);
  const sql = ['sql', '--port', String(port)];
  const advice = /run: npx typekv (cluster --detach --solution reference)\n.*--memory/s;
  expect(await typekv.print(...sql)).toMatch(advice);

  await typekv.run(['cluster', '--detach', '--solution=reference', '--stores=1', `--base-port=${port + 1}`]);
  await typekv.run(['cluster', 'stop']);
  const [, command] = advice.exec(await typekv.print(...sql))!;
  await typekv.run(command!.split(' '));
  await typekv.start(sql, 'the data are in the cluster .cluster');
});
