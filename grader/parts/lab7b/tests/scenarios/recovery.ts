/** The scenarios of lab7b in which a server's disk differs from the others', and the next majority depends on it. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import { SETTLE_MS } from '#harness/simulation/faults/tactics/tactic';
import type { Operation } from '#kit/design/replicated-store';

import { readAt } from './each-server';
import { RETRY_MS } from './late-messages';
import { TYPES_MAX, loseNewType } from './outages';
import { HEAD_START_MS, ScriptRound, startScript } from './round';
import { inTime, startGroup } from './scripts';
import { PROGRESS_MS } from './workload';

/** After this many updates, most designs have compacted their logs. */
const MANY_UPDATES = 100;
const LOSS_MS = 1_000;

/** When a server restarts after a failed write. A later write can hide the failure, but also repair it. */
const RESTARTS = ['after later updates', 'after this update', 'after its next message'] as const;

/**
 * Two servers execute updates of different keys, and a write of one of them fails. This server restarts, and is the
 * only one of the next majority that can know the updates.
 */
export async function failedWrite(context: ScenarioContext): Promise<void> {
  const group = startScript(context);
  const [reader, ...clients] = [group.client(), group.client(), group.client(), group.client()];
  for (let number = 0; number < 8 * RESTARTS.length; number++) {
    const restart = RESTARTS[Math.floor(number / 8)];
    const writers = restart === 'after later updates' ? clients : clients.slice(0, 1);
    const round = new ScriptRound(group);
    const keys = writers.map(({ id }) => `k${number}.${id}`);
    const [serving, helper, outsider] = await round.begin(reader, keys[0]!);
    const [victim, partner] = number % 2 === 0 ? [helper, serving] : [serving, helper];
    outsider.crash('lost');
    await Promise.all(writers.map((writer) => inTime(group, writer, { kind: 'put', key: 'other', value: '' })));

    const updates = writers.map(async (writer, i) => {
      await context.simulation.sleep(1 + i * SETTLE_MS);
      await round.call(writer, { kind: 'append', key: keys[i]!, value: 'new;' });
    });
    let writesLeft = number % 8 < 4 ? 1 : 2;
    await context.tactics.next(({ kind, actor }) => kind === 'write' && actor === victim.id && --writesLeft === 0);
    context.tactics.failWrite(victim.id, 1, 'the next majority depends on it');
    if (restart === 'after its next message') {
      await context.tactics.next(({ kind, actor }) => kind === 'send' && actor === victim.id, RETRY_MS);
      victim.crash('lost');
    }
    await round.atMost(victim.isUp ? PROGRESS_MS : RETRY_MS, Promise.all(updates));
    await context.simulation.sleep(SETTLE_MS);

    for (const server of [partner, victim]) server.crash('lost');
    victim.heal();
    outsider.restart();
    for (const key of keys) await inTime(group, reader, { kind: 'get', key });
    await round.finish(reader, keys);
  }
}

interface CatchUpCase {
  /** An unacknowledged update is on the disk of the source only. */
  readonly missed: 'one update' | 'many updates' | 'an unacknowledged update';
  /** Whether the third server replaces the source at the end. If not, the laggard must complete its recovery. */
  readonly sourceFails: boolean;
}

const CATCH_UP_CASES: readonly CatchUpCase[] = [
  { missed: 'one update', sourceFails: true },
  { missed: 'many updates', sourceFails: true },
  { missed: 'many updates', sourceFails: false },
  { missed: 'an unacknowledged update', sourceFails: true },
];

/**
 * A laggard has missed updates. It forms a majority with a source that has them, but all messages of one type between
 * the two are lost. Each type gets a round, in each case and with each of two servers as the laggard.
 */
export async function catchUp(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const [writer, reader] = [group.client(), group.client()];
  let number = 0;
  for (const { missed, sourceFails } of CATCH_UP_CASES) {
    const isAcknowledged = missed !== 'an unacknowledged update';
    for (const isSwapped of [false, true]) {
      const lostTypes = new Set<string>();
      for (let tried = 0; tried === lostTypes.size && tried < TYPES_MAX; tried++) {
        const [round, key] = [new ScriptRound(group), `k${number++}`];
        const append = (value: string): Operation => ({ kind: 'append', key, value });
        const [serving, next, last] = await round.begin(writer, key);
        const [laggard, helper] = isSwapped ? [next, last] : [last, next];
        const [source, third] = isAcknowledged ? [helper, serving] : [serving, helper];
        laggard.crash('lost');
        if (isAcknowledged) {
          await inTime(group, writer, append('missed;'));
          if (missed === 'many updates') await fill(group, writer);
          third.crash('lost');
        } else {
          third.crash('lost');
          await round.atMost(RETRY_MS, round.call(writer, append('missed;')));
          round.separate(writer.node, group.servers);
          source.crash('lost');
          source.restart();
        }
        await context.simulation.sleep(missed === 'one update' ? SETTLE_MS : HEAD_START_MS);

        laggard.restart();
        const work = round.call(reader, isAcknowledged ? append('later;') : { kind: 'get', key });
        await loseNewType(context, [source.id, laggard.id], lostTypes, work, LOSS_MS);
        if (sourceFails) source.crash('lost');
        if (isSwapped) laggard.crash('lost');
        laggard.restart();
        if (sourceFails) third.restart();
        await context.within(PROGRESS_MS, 'an operation that needs the server that was behind', work);
        await inTime(group, reader, { kind: 'get', key });
        await round.finish(reader, [key]);
      }
    }
  }
}

/**
 * A server that is cut off begins an update. The others continue without it, and it catches up. Then all restart, and
 * it starts first. Only then does the client's retry arrive. The client or the key is new, so no other server has a
 * record that would overwrite a remnant.
 */
export async function abandonedUpdate(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const reader = group.client();
  for (let number = 0; number < 4; number++) {
    const [round, writer, key] = [new ScriptRound(group), group.client(), `k${number}`];
    const hasNewKey = number % 2 === 0;
    const [serving, ...others] = await round.begin(hasNewKey ? writer : reader, hasNewKey ? 'other' : key);
    const rejoin = context.startFault({ kind: 'partition', side: [serving.id], from: others.map(({ id }) => id) });
    round.separate(writer.node, others);
    await round.atMost(LOSS_MS, round.call(writer, { kind: 'append', key, value: 'new;' }));
    round.separate(writer.node, [serving]);

    await inTime(group, reader, { kind: 'get', key });
    await fill(group, reader, number < 2 ? 1 : MANY_UPDATES);
    rejoin();
    await context.simulation.sleep(HEAD_START_MS);
    await fill(group, reader, 1);
    await context.simulation.sleep(RETRY_MS);
    for (const server of group.servers) server.crash('lost');
    serving.restart();
    await context.simulation.sleep(HEAD_START_MS);
    others[0].restart();
    await inTime(group, reader, { kind: 'get', key });
    await round.finish(reader, [key]);
  }
  const writers = [group.client(), group.client(), group.client()];
  for (const key of ['tail 1', 'tail 2']) await abandonTail(group, reader, writers, key);
}

/**
 * A server that is cut off begins more updates than the others then execute, so nothing overwrites the last ones. It
 * catches up, restarts, takes part in further updates, and serves.
 */
async function abandonTail(
  group: DesignGroup,
  reader: DesignClient,
  writers: DesignClient[],
  key: string,
): Promise<void> {
  const { context } = group;
  const round = new ScriptRound(group);
  const [serving, ...others] = await round.begin(reader, key);
  const rejoin = context.startFault({ kind: 'partition', side: [serving.id], from: others.map(({ id }) => id) });
  for (const { node } of writers) round.separate(node, others);
  const updates = writers.map((writer) => round.call(writer, { kind: 'append', key, value: `${writer.id};` }));
  await round.atMost(HEAD_START_MS, Promise.all(updates));
  for (const { node } of writers) round.separate(node, [serving]);

  await inTime(group, reader, { kind: 'get', key });
  rejoin();
  await context.simulation.sleep(HEAD_START_MS);
  serving.crash('lost');
  serving.restart();
  await context.simulation.sleep(RETRY_MS);
  await inTime(group, reader, { kind: 'append', key, value: 'later;' });
  await context.simulation.sleep(RETRY_MS);
  await readAt(group, serving, [others[0]], reader, [key]);
  await round.finish(reader, [key]);
}

async function fill(group: DesignGroup, client: DesignClient, count = MANY_UPDATES): Promise<void> {
  for (let i = 0; i < count; i++) await inTime(group, client, { kind: 'put', key: 'other', value: `${i}` });
}
