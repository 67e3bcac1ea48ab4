/**
 * Goal: the commands that a cluster in trouble prints work, and keep the acknowledged writes. Method: a machine is a
 * folder with a loopback address. Each test loses some stores of real processes, and types the printed commands on the
 * machines that the advice names. `server/supervisor/diagnosis.acceptance.test.ts` models all combinations.
 */
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { connect, textOf } from '#server/connect/connect';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { freePorts } from '#server/supervisor/free-ports';
import { waitUntil } from '#server/system/waiting';

import { ended, withoutNpm } from '../cli/testing/run-typekv';

const START = 'cluster --detach --solution reference';
let home: string;

const directoryOf = (machine: string): string => join(home, machine, '.cluster');
const storesOf = (machine: string): number[] => [...readClusterFile(directoryOf(machine))!.addresses.keys()];
const recordOf = (machine: string): string => readFileSync(join(directoryOf(machine), 'cluster.json'), 'utf8');

/** @param answer if given, the command believes that it runs in a terminal, and reads this line */
async function type(machine: string, command: string, answer?: string): Promise<{ status: number; text: string }> {
  const cwd = join(home, machine);
  mkdirSync(cwd, { recursive: true });
  const terminal =
    answer === undefined ? [] : ['--import=data:text/javascript,process.stdin.isTTY=process.stderr.isTTY=true'];
  const words = [...terminal, join(PROJECT_ROOT, 'typekv'), ...command.split(' ')];
  const child = spawn(process.execPath, words, { cwd, env: withoutNpm() });
  if (answer !== undefined) child.stdin.write(`${answer}\n`);
  const { status, stdout, stderr } = await ended(child);
  return { status: status!, text: stdout + stderr };
}

async function succeed(machine: string, command: string): Promise<string> {
  const result = await type(machine, command);
  if (result.status !== 0) throw new Error(`${command} ended with status ${result.status}:\n${result.text}`);
  return result.text;
}

/** Like `succeed`. If the command has no terminal for its question, this follows its advice, too. */
async function succeedWithConsent(machine: string, command: string): Promise<void> {
  const { status, text } = await type(machine, command);
  if (status === 0) return;
  const [, option] = /repeat the command with (--\w+)\.$/m.exec(text) ?? [];
  if (option === undefined) throw new Error(`${command} ended with status ${status}:\n${text}`);
  await succeed(machine, `${command} ${option}`);
}

/** Does each step of the advice on the machine that it names. @returns the actions, such as `stop` */
async function follow(here: string, advice: string): Promise<string[]> {
  const machineOf = (storeId: string): string => machines().find((name) => storesOf(name).includes(Number(storeId)))!;
  const actions: string[] = [];
  for (const line of advice.split('\n')) {
    const [, from, name] = /^Copy .* machine of store (\d+) .* this machine: (.*)$/.exec(line) ?? [];
    const [, on, command] = /^To .*, run(?: on the machine of store (\d+) .*?)?: npx typekv (.*)$/.exec(line) ?? [];
    if (from !== undefined) {
      cpSync(directoryOf(machineOf(from)), join(home, here, name!), { recursive: true });
      actions.push('copy');
    } else if (command !== undefined) {
      await succeedWithConsent(on === undefined ? here : machineOf(on), command);
      actions.push(command.split(' ')[1]!);
    }
  }
  return actions;
}

function machines(): string[] {
  return readdirSync(home).filter((name) => name !== 'saved');
}

function lose(machine: string, stores = storesOf(machine)): void {
  for (const id of stores) rmSync(join(directoryOf(machine), `store-${id}`), { recursive: true });
}

async function stop(...names: string[]): Promise<void> {
  const directories = names.flatMap((name) => [directoryOf(name), `${directoryOf(name)}-new`]);
  await Promise.all(directories.map((directory) => callCluster(directory, 'POST', '/stop')));
}

async function start(...names: string[]): Promise<void> {
  await Promise.all(names.map((name) => succeed(name, START)));
}

/** Reads the key, after writing it if a value is given. */
async function valueOn(machine: string, written?: string): Promise<string | undefined> {
  const database = await connect({ directory: directoryOf(machine), timeoutMs: 60_000 });
  try {
    if (written !== undefined) await database.put('key', written);
    return textOf(await database.get('key'));
  } finally {
    await database.close();
  }
}

/** Waits until the region and the scheduler have `replicas` replicas that run, on as many machines as there are. */
function untilReplicated(machine: string, replicas: number): Promise<void> {
  const look = async () => {
    const status = (await callCluster<ClusterStatus>(directoryOf(machine), 'GET', '/status'))!;
    const up = status.stores.filter(({ state }) => state === 'up');
    const hosts = (stores: typeof up): number => new Set(stores.map((store) => store.machine)).size;
    const isSpread = (ids: readonly number[], count = replicas): boolean =>
      ids.length === count &&
      ids.every((id) => up.some((store) => store.id === id)) &&
      hosts(up.filter(({ id }) => ids.includes(id))) === Math.min(count, hosts(up));
    const isDone =
      isSpread(status.schedulerMembers, Math.min(3, replicas)) &&
      status.regions.every(
        ({ stores, pending, learners }) => isSpread(stores) && pending.length + learners.length === 0,
      );
    return isDone ? { result: undefined } : { what: `all replicas: ${JSON.stringify(status)}` };
  };
  return waitUntil(look, { patienceMs: 120_000 });
}

/**
 * Gives each test of a group the same stopped cluster, with the machine a and the others.
 * @param stores the number of stores on machine a. The other machines have one
 */
function withCluster(stores: number, others: readonly string[], replicas = 3): void {
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'typekv-advice-'));
    const port = await freePorts(9);
    await succeed('a', `${START} --stores ${stores} --replicas ${replicas} --listen 127.0.0.1:${port}`);
    for (const [i, name] of others.entries())
      await succeed(name, `${START} join 127.0.0.1:${port} --listen 127.0.0.${i + 2}:${port + 6 + i}`);
    await untilReplicated('a', Math.min(replicas, stores + others.length));
    await valueOn('a', 'old');
    await stop(...machines());
    for (const name of machines()) cpSync(join(home, name), join(home, 'saved', name), { recursive: true });
  });

  afterEach(async () => {
    await stop(...machines());
    for (const name of machines()) rmSync(join(home, name), { recursive: true });
    cpSync(join(home, 'saved'), home, { recursive: true });
  });

  afterAll(async () => {
    await stop(...machines());
    rmSync(home, { recursive: true });
  });
}

describe('one machine with three stores', () => {
  withCluster(3, []);

  test('if one store is lost, --detach says why, and its command replaces the store', async () => {
    lose('a', [2]);
    const advice = await succeed('a', START);
    expect(advice).toContain('store-2 has no data');
    expect(await follow('a', advice)).toEqual(['replace-store']);
    expect(await valueOn('a')).toBe('old');
  });

  test('if two stores are lost, the start advises a recovery, which asks nothing', async () => {
    lose('a', [1, 2]);
    expect(await follow('a', (await type('a', START)).text)).toEqual(['recover']);
    await start('a');
    expect(await valueOn('a')).toBe('old');
  });
});

describe('two machines with one store each', () => {
  withCluster(1, ['b']);

  test('if one store is lost, its machine recovers from the directory of the other one', async () => {
    await start('a', 'b');
    await stop('b');
    lose('b');
    expect(await follow('b', (await type('b', START)).text)).toEqual(['stop', 'copy', 'recover']);
    await start('b');
    expect(await valueOn('b')).toBe('old');
  });

  test('if another cluster has the address of a store, status, join and recover say so', async () => {
    const [address] = readClusterFile(directoryOf('a'))!.addresses.values();
    rmSync(directoryOf('a'), { recursive: true });
    await succeed('a', `${START} --stores 1 --listen ${address}`);
    const refused = await type('b', `${START} join ${address}`);
    expect(refused).toEqual({ status: 2, text: expect.stringContaining('belongs to another cluster') });
    const session = spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), 'cluster', '--solution', 'reference'], {
      cwd: join(home, 'b'),
      env: withoutNpm(),
    });
    const printed = ended(session);
    const look = async () => {
      const result = await callCluster<ClusterStatus>(directoryOf('b'), 'GET', '/status');
      return result === undefined ? { what: 'the supervisor' } : { result };
    };
    expect((await waitUntil<ClusterStatus>(look, { patienceMs: 120_000 })).stores[0]!.problem?.kind).toBe('displaced');
    expect(await succeed('b', 'cluster status')).not.toContain('usual command');
    await stop('b');
    expect((await printed).stderr).toContain('Another cluster runs');
    expect((await type('b', 'cluster recover', 'n')).text).toContain(`another cluster answers at ${address}`);
  });
});

describe('three machines with one store each', () => {
  withCluster(1, ['b', 'c']);

  test('a machine whose store was removed while it was off stops, and joins again', async () => {
    await start('a', 'b');
    await succeed('a', `cluster remove-store ${storesOf('c')[0]}`);
    await start('c');
    const advice = await succeed('c', 'cluster status');
    const withSolution = advice.replace(/, with your --solution(.*)/, '$1 --solution reference');
    expect(await follow('c', withSolution)).toEqual(['stop', 'join']);
    await untilReplicated('a', 3);
  });
});

describe('three machines, of which one is restored from a copy', () => {
  withCluster(1, ['b', 'c']);

  function restore(machine: string): void {
    rmSync(join(home, machine), { recursive: true });
    cpSync(join(home, 'saved', machine), join(home, machine), { recursive: true });
  }

  /** Repeats `cluster status` until it prints the text. */
  function statusWith(machine: string, wanted: string): Promise<string> {
    const look = async (): Promise<{ result: string } | { what: string }> => {
      const { text } = await type(machine, 'cluster status');
      return text.includes(wanted) ? { result: text } : { what: `"${wanted}" in:\n${text}` };
    };
    return waitUntil(look, { patienceMs: 120_000 });
  }

  /** The machines a and c acknowledge a write while b is stopped. Then they stop, and c goes back in time. */
  async function forgetWrite(): Promise<void> {
    await stop('b');
    await valueOn('a', 'paid');
    await stop('a', 'c');
    restore('c');
  }

  test('a machine that has met its later start refuses it, and the advice keeps the write', async () => {
    await start('a', 'b', 'c');
    await forgetWrite();
    const starting = type('b', START);
    await statusWith('b', 'Start the machine of store 1 ');
    expect((await type('c', START)).text).toContain('its data are an older copy');
    expect(await statusWith('b', 'is refused: its data are an older copy')).toContain('Start the machine of store 1 ');

    await Promise.all([starting, start('a')]);
    expect(await valueOn('a')).toBe('paid');
    const advice = await statusWith('a', 'so the cluster can continue');
    expect(advice).not.toContain('recover');
    expect(await follow('a', advice)).toEqual(['remove-store']);
    const [, command] = /new directory: npx typekv (.*)/.exec(advice)!;
    await succeed('d', `${command} --detach --solution reference --listen 127.0.0.4:${await freePorts(1)}`);
    await untilReplicated('a', 3);
  });

  test('a copy that has run before its only witness returns stops, and a recovery there has the write', async () => {
    await start('a', 'c');
    await forgetWrite();
    await start('b', 'c');
    expect(await valueOn('b')).toBe('old');
    const starting = type('a', START);
    const advice = await statusWith('a', 'on the machine of store 1, to save the writes from before');
    const [, command] = /stop all machines now, and run npx typekv (.*) on one of them/.exec(advice)!;

    await stop(...machines());
    await starting;
    await succeedWithConsent('a', command!);
    await start('a');
    expect(await valueOn('a')).toBe('paid');
  });
});

describe('four machines with a replica each', () => {
  withCluster(1, ['b', 'c', 'd'], 4);

  test('a recovery on a machine that lags is refused while another one runs, and then keeps its write', async () => {
    await start('b', 'c', 'd');
    await valueOn('b', 'new');
    await stop('c', 'd');
    const { status, text } = await type('a', 'cluster recover');
    expect(status).toBe(1);
    expect(await follow('a', text)).toEqual(['stop', 'copy', 'recover']);
    await start('a');
    expect(await valueOn('a')).toBe('new');
  });
});

describe('three machines, the first with two stores', () => {
  withCluster(2, ['b', 'c']);

  test('if both stores of a machine are lost, the start names both, and the machine joins again', async () => {
    lose('a');
    await start('b', 'c');
    const { text } = await type('a', START);
    expect(text.match(/has no data/g)).toHaveLength(2);
    expect(text).not.toContain('recover');
    expect(await follow('a', text)).toEqual(['remove-store', 'remove-store', 'join']);
    await untilReplicated('b', 3);
    expect(await valueOn('b')).toBe('old');
  });

  test('recover changes nothing on a machine that lags, while the others serve or unless the user agrees', async () => {
    await start('a', 'b');
    await valueOn('a', 'new');
    const before = recordOf('c');
    expect(await type('c', 'cluster recover')).toEqual({
      status: 1,
      text: expect.stringContaining('needs no recovery'),
    });
    await stop('a', 'b');
    const declined = await type('c', 'cluster recover', 'n');
    expect(declined).toEqual({ status: 1, text: expect.stringMatching(/does not answer[^]*Recover anyway\?/) });
    const unasked = await type('c', 'cluster recover');
    expect(unasked).toEqual({ status: 1, text: expect.stringMatching(/does not answer[^]*with --yes/) });
    expect(recordOf('c')).toBe(before);
    await start('b', 'c');
    expect(await valueOn('c')).toBe('new');
  });

  test('if two machines are silent, status advises to start them, and a recovery only if they are gone', async () => {
    await start('b', 'c');
    await stop('b');
    const [first, ifGone] = (await succeed('c', 'cluster status')).split('gone for good:');
    expect(first!.match(/^Start the machine of/gm)).toHaveLength(2);
    expect(first).not.toContain('recover');
    expect(await follow('c', ifGone!)).toEqual(['stop', 'recover']);
    await start('c');
    expect(await valueOn('c')).toBe('old');
  });
});
