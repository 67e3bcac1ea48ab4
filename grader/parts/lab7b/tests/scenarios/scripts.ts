/** The scenarios of lab7b whose faults are the same in every seed. */
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { type DesignClient, DesignGroup, diskBytes } from '#harness/scenario/design/design-group';
import { describeCall } from '#harness/scenario/design/model';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import type { Operation } from '#kit/design/replicated-store';

import { MixedWorkload, PROGRESS_MS } from './workload';

const DISK_BYTES_MAX = 400_000;
/** Without a pre-vote, a server that reaches just one member of the majority deposes one leader after the other. */
const DISTURBED_PROGRESS_MS = 120_000;

export function startGroup(context: ScenarioContext, serverCount = 3): DesignGroup {
  const group = new DesignGroup(context, serverCount);
  group.start();
  return group;
}

export function inTime({ context }: DesignGroup, client: DesignClient, operation: Operation): Promise<unknown> {
  return context.within(PROGRESS_MS, describeCall(operation), client.execute(operation));
}

export function restartAll(group: DesignGroup): void {
  for (const server of group.servers) server.crash('lost');
  group.start();
}

/** Stops each server in turn. The one that has just returned is behind, but the next majority needs it. */
export async function anyMajority(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const workload = new MixedWorkload(group, 4);
  for (const server of group.servers) {
    server.crash();
    await workload.runEach(30, `while ${server.actor} is down`);
    server.restart();
  }
  await workload.audit();
}

/** Everything loses its power, clients too. Only the servers' disks remain. */
export async function powerLoss(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const workload = new MixedWorkload(group, 4);
  await workload.runEach(25, 'before the power loss');
  for (const { node } of workload.clients) node.crash();
  for (const server of group.servers) server.crash('lost');
  // Messages in flight could still carry data.
  await context.simulation.sleep(1_000);
  group.start();
  await workload.audit();
}

/** Two of five servers are cut off from the others, but not from the clients. Later, two can only listen. */
export async function minority(context: ScenarioContext): Promise<void> {
  const group = startGroup(context, 5);
  const workload = new MixedWorkload(group, 3);
  const ids = group.servers.map(({ id }) => id);
  for (const side of [ids.slice(0, 2), ids.slice(2, 4), [ids[4]!, ids[0]!]]) {
    const end = context.startFault({ kind: 'partition', side, from: ids.filter((id) => !side.includes(id)) });
    await workload.runEach(10, `while stores ${side.join(' and ')} are cut off`);
    end();
  }
  await workload.audit();
  for (let round = 0; round < 2; round++) {
    const serving = context.tactics.busiest(ids);
    const mute = [serving, ids[(ids.indexOf(serving) + 1 + round) % ids.length]!];
    const majority = ids.filter((id) => !mute.includes(id));
    const cuts = mute.flatMap((from) => majority.map((to) => context.startFault({ kind: 'cut', from, to })));
    await workload.runEach(10, `while the messages of stores ${mute.join(' and ')} to the others are lost`);
    for (const end of cuts) end();
  }
  await workload.audit();
}

/**
 * Three of five servers are connected. Each of the other two reaches at most one of them, in both directions. The
 * server that has been serving is on either side.
 */
export async function partialLinks(context: ScenarioContext): Promise<void> {
  const group = startGroup(context, 5);
  const workload = new MixedWorkload(group, 2);
  const ids = group.servers.map(({ id }) => id);
  for (const servingIsOutside of [true, false]) {
    for (const linkCount of [1, 2]) {
      await workload.runEach(5, 'while all servers are connected');
      await context.simulation.sleep(CATCH_UP_MS);
      const serving = context.tactics.busiest(ids);
      const others = ids.filter((id) => id !== serving);
      const order = servingIsOutside ? [serving, ...others] : [...others, serving];
      const [outside, majority] = [order.slice(0, 2), order.slice(2)];
      const ends = outside.map((id, i) => {
        const contact = i < linkCount ? majority[i] : undefined;
        return context.startFault({
          kind: 'partition',
          side: [id],
          from: ids.filter((to) => to !== id && to !== contact),
        });
      });
      const situation = `while stores ${majority.join(', ')} are connected, and the others reach only one of them`;
      await workload.runEach(3, situation, DISTURBED_PROGRESS_MS);
      for (const end of ends) end();
    }
  }
  await workload.audit();
}

const TEXTS = ['', '__proto__', 'constructor', 'a "b",\n\0:/', 'ключ 🔑', 'null'];

export async function singleOperations(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const client = group.client();
  for (const key of TEXTS) {
    const get = { kind: 'get', key } as const;
    const updates: Operation[] = [
      { kind: 'cas', key, expected: '', value: 'never' },
      key.length % 2 === 0 ? { kind: 'cas', key, expected: null, value: '' } : { kind: 'append', key, value: '' },
      { kind: 'cas', key, expected: null, value: 'never' },
      { kind: 'cas', key, expected: '', value: 'a' },
      { kind: 'append', key, value: key },
      { kind: 'put', key, value: key },
    ];
    for (const operation of updates.flatMap((update) => [update, get])) await inTime(group, client, operation);
    group.checkHistory();
  }
  restartAll(group);
  for (const key of TEXTS) await inTime(group, client, { kind: 'get', key });
  group.checkHistory();
}

/** Pairs of a key and a value that a careless snapshot loses or changes. */
const AWKWARD_DATA = [...TEXTS, '0', '007', 'false'].flatMap((text, i) => [
  { key: text, value: text },
  { key: `empty ${i}`, value: '' },
]);

/** How long a server gets to catch up before it falls behind again. */
const CATCH_UP_MS = 500;

/**
 * 3,550 puts of 1,000 characters to 10 keys. One server misses 600 in a row, and is needed afterwards. Then it falls
 * behind again and again. So awkward texts pass through compactions, transfers of the state and restarts.
 */
export async function boundedDisk(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const clients = Array.from({ length: 5 }, () => group.client());
  const [reader, laggard] = [clients[0]!, group.servers[2]!];
  let done = 0;
  const putEach = async (count: number): Promise<void> => {
    const put = async (client: DesignClient): Promise<void> => {
      for (let i = done; i < done + count; i++) {
        const value = `${client.id}.${i}`.padStart(1_000, '.');
        await inTime(group, client, { kind: 'put', key: `k${2 * client.id - (i % 2)}`, value });
        if (client.id === 1) checkDisks(group);
      }
    };
    await Promise.all(clients.map(put));
    done += count;
  };
  await putEach(120);
  laggard.crash();
  await putEach(120);
  checkDisks(group);
  group.start();
  group.servers[0]!.crash();
  for (let i = 1; i <= 10; i++) await inTime(group, reader, { kind: 'get', key: `k${i}` });
  group.checkHistory();

  group.start();
  for (let round = 0; round < 12; round++) {
    laggard.crash();
    if (round === 0) for (const pair of AWKWARD_DATA) await inTime(group, reader, { kind: 'put', ...pair });
    await putEach(22);
    if (round % 3 === 2) restartAll(group);
    else group.start();
    await context.simulation.sleep(CATCH_UP_MS);
    await putEach(8);
  }
  for (const absent of group.servers) {
    for (const server of group.servers) server.crash('lost');
    for (const server of group.servers) if (server !== absent) server.restart();
    for (const { key } of AWKWARD_DATA) await inTime(group, reader, { kind: 'get', key });
  }

  // A follower that the serving server has heard from goes down, and no takeover follows.
  group.start();
  await context.simulation.sleep(CATCH_UP_MS);
  await putEach(10);
  const serving = context.tactics.busiest(group.servers.map(({ id }) => id));
  group.servers.find(({ id }) => id !== serving)!.crash();
  await putEach(100);
  group.checkHistory();
}

function checkDisks({ servers }: DesignGroup): void {
  for (const server of servers) {
    const bytes = diskBytes(server);
    check(
      bytes <= DISK_BYTES_MAX,
      'log size',
      () => `The disk of ${server.actor} has ${bytes} bytes for 10 kB of data. Expected at most ${DISK_BYTES_MAX}.`,
    );
  }
}

const LOADS = [
  { name: '1 client', clientCount: 1, each: 60, keys: 50 },
  { name: '16 clients', clientCount: 16, each: 12, keys: 50 },
  { name: '16 clients, one key', clientCount: 16, each: 12, keys: 1 },
];

/** Half gets and half puts, without faults, after each client has found the servers. */
export async function figures(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const clients = Array.from({ length: 16 }, () => group.client());
  await Promise.all(clients.map((client) => inTime(group, client, { kind: 'get', key: `k${client.id}` })));
  for (const [round, { name, clientCount, each, keys }] of LOADS.entries()) {
    const before = { ...group.costs };
    let microseconds = 0;
    const run = async (client: DesignClient): Promise<void> => {
      for (let i = 0; i < each; i++) {
        const [key, began] = [`k${(3 * client.id + 7 * i) % keys}`, context.simulation.now];
        const value = `${round}.${client.id}.${i}`;
        await inTime(group, client, (i + client.id) % 2 === 0 ? { kind: 'get', key } : { kind: 'put', key, value });
        microseconds += context.simulation.now - began;
      }
    };
    await Promise.all(clients.slice(0, clientCount).map(run));
    const count = clientCount * each;
    context.measure(`messages per operation, ${name}`, (group.costs.messages - before.messages) / count);
    context.measure(`syncs per operation, ${name}`, (group.costs.syncs - before.syncs) / count);
    context.measure(`virtual ms per operation, ${name}`, microseconds / MICROSECONDS_PER_MILLISECOND / count);
  }
  group.checkHistory();
}
