/**
 * Goal: a third-party client that knows only the address of one store works with the cluster. Method: call the cluster
 * with Python's gRPC library, which gets the message types from the stores by reflection. This needs Debian's packages
 * `python3-grpcio` and `python3-protobuf`.
 */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { storeProgram } from '#operations/store-program';
import { PROJECT_ROOT } from '#grader/root';
import { needing } from '#harness/testing/missing-programs';
import { bytesOf } from '#kit/bytes';
import { ClusterClient } from '#server/connect/cluster-client';
import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { PROGRAMS } from '#tools/release/releases';

/** Use Debian's Python, for which its packages are installed. Another Python may come first on the PATH. */
const PYTHON = '/usr/bin/python3';
const isInstalled = spawnSync(PYTHON, ['-c', 'import grpc, google.protobuf']).status === 0;
const withGrpc = needing('gRPC for Python (Debian: python3-grpcio, python3-protobuf)', isInstalled);

const RELEASED_EXAMPLES = PROGRAMS.restoreForTests('examples');

withGrpc.test('Python reads, writes, commits a transaction, and understands a split', () =>
  run(join(PROJECT_ROOT, 'docs/examples')),
);

withGrpc.test('the example of the latest release does the same', () => run(RELEASED_EXAMPLES));

/** @param folder contains the examples */
async function run(folder: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'typekv-python-'));
  const program = storeProgram('reference');
  const cluster = new LocalCluster({ directory, basePort: await freePorts(3), regionMaxBytes: 200_000, program });
  let client: ClusterClient | undefined;
  try {
    await cluster.start();
    const script = join(folder, 'other-client.py');
    const { stdout } = await promisify(execFile)(PYTHON, [script, cluster.addresses.get(1)!]);
    expect(stdout.trim().split('\n')).toEqual([
      'reflection and health',
      '3 members',
      'raw requests',
      'transaction',
      'region errors',
    ]);
    client = new ClusterClient(cluster.record);
    const transaction = await client.transactions().begin();
    expect(await transaction.get(bytesOf('python'))).toEqual(bytesOf('from Python'));
  } finally {
    client?.close();
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
