/**
 * The scenarios of lab7b in which single messages are late. Only a few operations run, because further ones would
 * repair or overwrite the damage before a get can see it. Like tactics, they react only to what is visible outside.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import type { Address } from '#harness/simulation/address';
import { SETTLE_MS } from '#harness/simulation/faults/tactics/tactic';
import type { Operation } from '#kit/design/replicated-store';

import { inTime, restartAll, startGroup } from './scripts';
import { PROGRESS_MS } from './workload';

/** Long enough for a client to try each server, and for the servers to execute what arrives. */
export const RETRY_MS = 400;

/** Updates of a key that has the value `old`. Each one changes nothing, but would if the key had the value `new`. */
const updatesWithoutChange = (key: string): Operation[] => [
  { kind: 'cas', key, expected: 'new', value: 'late' },
  { kind: 'put', key, value: 'old' },
];

/** An update changes nothing. Another client changes the key. Then copies of the update's requests arrive. */
export async function noChange(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const [first, second] = [group.client(), group.client()];
  for (const key of ['at once', 'after another operation', 'after a restart']) {
    for (const update of updatesWithoutChange(key)) {
      await inTime(group, second, { kind: 'put', key, value: 'old' });
      const deliver = await keepCopies(context, first.node.id, 'any', () => inTime(group, first, update));
      if (key === 'after another operation') await inTime(group, first, { kind: 'put', key: 'other', value: key });
      if (key === 'after a restart') restartAll(group);
      await inTime(group, second, { kind: 'put', key, value: 'new' });
      deliver();
      await context.simulation.sleep(RETRY_MS);
      await inTime(group, second, { kind: 'get', key });
      group.checkHistory();
    }
  }
}

/**
 * The server that serves begins an update with one helper, and ends it with the other one, the witness. The witness
 * then gets copies of the messages of the previous update. The first server crashes, so the witness must know
 * the update.
 */
export async function lateCopy(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const client = group.client();
  for (const [round, writes] of [1, 1, 2].entries()) {
    const key = `k${round}`;
    const append = (value: string): Operation => ({ kind: 'append', key, value });
    const serving = await serverOf(group, client, append('a;'));
    if (serving === undefined) return;
    const others = serversExcept(group, serving);
    const [helper, witness] = [others[round % 2]!, others[1 - (round % 2)]!];
    const deliver = await keepCopies(context, serving, witness, () => inTime(group, client, append('b;')));

    const reachWitness = context.startFault({ kind: 'cut', from: serving, to: witness });
    const update = begin(client, append('c;'));
    let seen = 0;
    await context.tactics.next(({ kind, actor }) => kind === 'write' && actor === helper && ++seen >= writes, RETRY_MS);
    const reachHelper = context.startFault({ kind: 'cut', from: serving, to: helper });
    reachWitness();
    await Promise.race([update, context.simulation.sleep(RETRY_MS)]);
    deliver();
    await context.simulation.sleep(SETTLE_MS);

    group.servers.find(({ id }) => id === serving)!.crash('lost');
    reachHelper();
    await context.within(PROGRESS_MS, 'an append while one server is down', update);
    await inTime(group, client, { kind: 'get', key });
    group.checkHistory();
    group.start();
    await context.simulation.sleep(RETRY_MS);
  }
}

/**
 * The answers to the server that serves are held back: those for a get, for a put, or for its periodic messages. The
 * other servers execute a put without it. Then it gets a new get, and after that the old answers.
 */
export async function lateAnswers(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const [early, writer, reader] = [group.client(), group.client(), group.client()];
  const causes: (Operation | undefined)[] = [
    { kind: 'get', key: 'y' },
    { kind: 'put', key: 'y', value: '' },
    undefined,
  ];
  const get = { kind: 'get', key: 'x' } as const;
  for (const [round, cause] of causes.entries()) {
    await inTime(group, early, { kind: 'put', key: 'x', value: `old ${round}` });
    const serving = await serverOf(group, reader, get);
    if (serving === undefined) return;
    const others = serversExcept(group, serving);
    const cutFromOthers = (from: Address) => others.map((to) => context.startFault({ kind: 'cut', from, to }));
    await context.simulation.sleep(SETTLE_MS);

    const stalls = others.map((from) => context.startFault({ kind: 'clog', from, to: serving }));
    const first = cause && begin(early, cause);
    await context.simulation.sleep(cause === undefined ? RETRY_MS / 4 : SETTLE_MS);
    const cuts = cutFromOthers(serving);
    await inTime(group, writer, { kind: 'put', key: 'x', value: `new ${round}` });

    cuts.push(...cutFromOthers(reader.node.id));
    const read = begin(reader, get);
    await context.simulation.sleep(RETRY_MS);
    for (const end of stalls) end();
    await context.simulation.sleep(SETTLE_MS);
    for (const end of cuts) end();
    await context.within(PROGRESS_MS, 'the last operations', Promise.all([first, read]));
    group.checkHistory();
    await context.simulation.sleep(RETRY_MS);
  }
}

export function serversExcept({ servers }: DesignGroup, excluded: Address): Address[] {
  return servers.map(({ id }) => id).filter((id) => id !== excluded);
}

/** Begins an operation that may have to wait for the end of a fault. A failure is reported where it is awaited. */
export function begin(client: DesignClient, operation: Operation): Promise<unknown> {
  const result = client.execute(operation);
  result.catch(() => undefined);
  return result;
}

/** Executes an operation. Returns the server that has answered, or `undefined` if a shrunk run leaves it out. */
export async function serverOf(
  group: DesignGroup,
  client: DesignClient,
  operation: Operation,
): Promise<Address | undefined> {
  const answer = group.context.tactics.next(({ kind }) => kind === 'answer', PROGRESS_MS);
  await inTime(group, client, operation);
  return (await answer)?.actor;
}

/** Copies the messages on a link while `action` runs. Returns the function that delivers the copies. */
async function keepCopies(
  context: ScenarioContext,
  from: Address,
  to: Address | 'any',
  action: () => Promise<unknown>,
): Promise<() => void> {
  // The first fault holds the copies that the second one makes. So later messages are not copied.
  const deliver = context.startFault({ kind: 'duplication', from, to, perMille: 0, isLate: true });
  const stop = context.startFault({ kind: 'duplication', from, to, perMille: 1_000 });
  await action();
  await context.simulation.sleep(SETTLE_MS);
  stop();
  return deliver;
}
