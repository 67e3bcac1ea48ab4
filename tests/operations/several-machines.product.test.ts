/**
 * Goal: a cluster of several machines works as documented, and survives the loss of one machine. Method: run the page's
 * commands as they are written. Each machine is imitated by a folder and a loopback address: 127.77.0.1 instead of
 * 10.0.0.1.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { REFRESH_MS } from '#cluster/members/discovery';
import { connect, textOf } from '#server/connect/connect';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { type Pending, waitUntil } from '#server/system/waiting';

import { PageReader } from '../pages/page-reader';

let reader: PageReader;
const machine = (i: number): string => join(reader.home, String(i));

/** Makes a machine with the files that the page tells the reader to copy, and changes to it. */
function goToNew(i: number): Promise<string> {
  const files = `token ca.pem store-${i}.pem store-${i}-key.pem`;
  return reader.type(`cd "${reader.home}"; mkdir ${i}; cp ${files} ${i}; cd ${i}`);
}

/** Calls the supervisor of a machine. That costs much less than a command. */
function ask<Result>(on: number, method: 'GET' | 'POST', path: string): Promise<Result | undefined> {
  return callCluster<Result>(join(machine(on), '.cluster'), method, path);
}

/** Waits until the cluster's status satisfies `holds`. On a timeout, the failure shows the status. */
function until(holds: (status: ClusterStatus) => boolean, on: number): Promise<ClusterStatus> {
  const look = async (): Promise<Pending | { result: ClusterStatus }> => {
    const status = (await ask<ClusterStatus>(on, 'GET', '/status'))!;
    const progress = JSON.stringify([status.schedulerMembers, status.regions.map(({ stores }) => stores)]);
    return holds(status) ? { result: status } : { what: `another status than ${JSON.stringify(status)}`, progress };
  };
  return waitUntil(look, { patienceMs: 200_000 });
}

const isReplicated = ({ regions, schedulerMembers }: ClusterStatus): boolean =>
  schedulerMembers.length === 3 &&
  regions.every(
    ({ stores, pending, learners, leader }) =>
      stores.length === 3 && pending.length + learners.length === 0 && leader !== null,
  );

beforeAll(async () => (reader = await PageReader.arrive()));

afterAll(() => reader.leave());

test("three machines form a cluster with the page's commands, and two continue without the first", async () => {
  let database!: Awaited<ReturnType<typeof connect>>;
  let recordedBeforeJoins!: Buffer;
  await reader.follow({
    page: 'docs/cluster-operation.md',
    sections: ['several-machines'],
    before: {
      'npx typekv cluster --detach': () => goToNew(1),
      'npx typekv cluster join': async () => {
        // This client is told only of the first machine, and is idle until that machine is gone.
        const files = { ca: join(machine(1), 'ca.pem'), tokenFile: join(machine(1), 'token') };
        database = await connect({ address: reader.here.addresses('10.0.0.1:20160'), ...files });
        recordedBeforeJoins = readFileSync(join(machine(1), '.cluster/cluster.json'));
        await goToNew(2);
      },
      'export ': async () => {
        await goToNew(3);
        await reader.type(
          'npx typekv cluster join 10.0.0.1:20160 --detach --solution reference --listen 10.0.0.3 ' +
            '--ca ca.pem --cert store-3.pem --key store-3-key.pem --token-file token',
        );
      },
    },
  });

  const { stores } = await until(isReplicated, 2);
  expect(stores.map(({ address, state }) => `${address} ${state}`).sort()).toEqual(
    [1, 2, 3].map((i) => reader.here.addresses(`10.0.0.${i}:20160 up`)),
  );
  const token = readFileSync(join(machine(1), 'token'), 'latin1').trim();
  const processes = await reader.type('ps -eo args; cat .cluster/output.txt .cluster/cluster.json');
  expect(processes).not.toContain(token);

  await new Promise((resolve) => setTimeout(resolve, 2 * REFRESH_MS));
  await ask(1, 'POST', '/stop');
  await database.put('after', 'the loss');
  expect(textOf(await database.get('after'))).toBe('the loss');
  await database.close();

  // The machine comes back with the options of its last start, even if it has not recorded the joins.
  writeFileSync(join(machine(1), '.cluster/cluster.json'), recordedBeforeJoins);
  await reader.type(`unset TYPEKV_ADDRESS TYPEKV_CA TYPEKV_TOKEN_FILE; cd "${machine(1)}"`);
  await reader.type('npx typekv cluster --detach --solution reference');
  await reader.type('npx typekv kv get greeting', ['hello']);
});
