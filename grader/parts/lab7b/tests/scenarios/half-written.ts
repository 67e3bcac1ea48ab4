/** The scenario of lab7b in which an update reaches only a minority of the servers. */
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import type { Address } from '#harness/simulation/address';
import { purpose } from '#harness/simulation/choices/choices';
import { SETTLE_MS } from '#harness/simulation/faults/tactics/tactic';
import type { Operation } from '#kit/design/replicated-store';

import { RETRY_MS, begin, serverOf, serversExcept } from './late-messages';
import { inTime, restartAll, startGroup } from './scripts';
import { PROGRESS_MS } from './workload';

const SERVERS = purpose('half-written: how many servers');

interface Round {
  /** Its result tells whether the key still has the value `old`. */
  readonly read: Operation;
  /** How many servers get the update. */
  readonly holderCount: number;
  /** Whether the witnesses may write once. A design with two phases needs that to begin the second one. */
  readonly allowsFirstPhase: boolean;
}

/** Chance decides which of two copies a read prefers, so each overtaking is played several times. */
const OVERTAKINGS = 3;

interface Overtaking {
  readonly key: string;
  /** Whether the server that gets the first append is its holder. Otherwise another server is. */
  readonly isOwnCopy: boolean;
  /** How long that server then reaches nobody: not at all, or until it has used up its retries. */
  readonly outageMs: number;
}

/** Plays a round for each size of a minority, for designs with one and with two phases, and for each kind of read. */
export async function halfWritten(context: ScenarioContext): Promise<void> {
  const count = context.simulation.choices.choose(SERVERS, 0, 0, 2) === 0 ? 5 : 3;
  const group = startGroup(context, context.storeCount(count, 3));
  const [writer, reader] = [group.client(), group.client()];
  let keyCount = 0;
  for (let holderCount = 1; holderCount < group.servers.length / 2; holderCount++) {
    for (const allowsFirstPhase of [true, false]) {
      const reads: Operation[] = [
        { kind: 'get', key: `k${keyCount++}` },
        { kind: 'cas', key: `k${keyCount++}`, expected: 'old', value: 'old' },
      ];
      for (const read of reads) await play(group, writer, reader, { read, holderCount, allowsFirstPhase });
    }
  }
  if (!context.setting(CLUSTER_INPUTS)) return;
  for (let time = 0; time < OVERTAKINGS; time++)
    for (const isOwnCopy of [true, false])
      for (const outageMs of [0, PROGRESS_MS])
        await overtake(group, writer, reader, { key: `k${keyCount++}`, isOwnCopy, outageMs });
}

/**
 * A put reaches only the holders. Together with the witnesses they are the smallest majority, which answers a read.
 * Then the witnesses and the remaining servers answer a get, which must not return an older value.
 */
async function play(group: DesignGroup, writer: DesignClient, reader: DesignClient, round: Round): Promise<void> {
  const { context, servers } = group;
  const { key } = round.read;
  const cut = (senders: Address[], to: Address) => senders.map((from) => context.startFault({ kind: 'cut', from, to }));

  const serving = await serverOf(group, writer, { kind: 'put', key, value: 'old' });
  if (serving === undefined) return;
  await context.simulation.sleep(2 * SETTLE_MS);
  const others = serversExcept(group, serving);
  const majority = [serving, ...others.slice(0, Math.floor(servers.length / 2))];
  const [holders, witnesses] = [majority.slice(0, round.holderCount), majority.slice(round.holderCount)];

  // No retry may complete the put: its client is cut off, and the restart makes the holders forget the request.
  const writerCuts = others.flatMap((server) => cut([writer.node.id], server));
  const reachRest = isolate(group, majority);
  const update = begin(writer, { kind: 'put', key, value: 'new' });
  const witnessCuts: (() => void)[] = [];
  const reachable = new Set(witnesses);
  const nextWrite = (fits: (server: Address) => boolean) =>
    context.tactics.next(({ kind, actor }) => kind === 'write' && fits(actor), servers.length * RETRY_MS);
  while (round.allowsFirstPhase && reachable.size > 0) {
    const write = await nextWrite((server) => reachable.has(server));
    if (write === undefined) break;
    reachable.delete(write.actor);
    witnessCuts.push(...cut(holders, write.actor));
  }
  for (const witness of reachable) witnessCuts.push(...cut(holders, witness));
  if (!round.allowsFirstPhase) await nextWrite((server) => server === serving);
  await context.simulation.sleep(2 * SETTLE_MS);
  writerCuts.push(...cut([writer.node.id], serving));
  await context.simulation.sleep(SETTLE_MS);
  restartAll(group);
  for (const end of witnessCuts) end();
  await inTime(group, reader, round.read);

  const reachHolders = isolate(group, holders);
  reachRest();
  restartAll(group);
  await inTime(group, reader, { kind: 'get', key });

  reachHolders();
  for (const end of writerCuts) end();
  await context.within(PROGRESS_MS, 'the put after the end of all faults', update);
  group.checkHistory();
}

/**
 * An append reaches only one holder. Its server continues without a restart, and completes the append of another client
 * without that holder. Then a bare majority with the holder answers a get, which must find the second append.
 */
async function overtake(
  group: DesignGroup,
  first: DesignClient,
  second: DesignClient,
  round: Overtaking,
): Promise<void> {
  const { context } = group;
  const { key } = round;
  const all = group.servers.map(({ id }) => id);
  const cut = (from: Address, receivers: readonly Address[]): (() => void) => {
    const ends = receivers.map((to) => context.startFault({ kind: 'cut', from, to }));
    return () => ends.forEach((end) => end());
  };

  const serving = await serverOf(group, first, { kind: 'put', key, value: '' });
  if (serving === undefined) return;
  const others = serversExcept(group, serving);
  const holder = round.isOwnCopy ? serving : others[0]!;
  const rest = serversExcept(group, holder);
  await context.simulation.sleep(2 * SETTLE_MS);

  // The server hears nothing about its first attempt, so it only sees timeouts, however often it retries.
  const reachRest = cut(serving, rest);
  const cuts = [cut(first.node.id, others), cut(second.node.id, others)];
  if (holder !== serving) cuts.push(cut(holder, rest));
  const halfDone = begin(first, { kind: 'append', key, value: 'a;' });
  await context.tactics.next(({ kind, actor }) => kind === 'write' && actor === holder, all.length * RETRY_MS);
  cuts.push(cut(serving, [holder]));
  const reachServers = cut(first.node.id, all);
  await context.simulation.sleep(round.outageMs);
  const overtaking = begin(second, { kind: 'append', key, value: 'b;' });
  // A server that still retries may add the second append to its next attempt, so let that append arrive first.
  if (round.outageMs > 0) await context.simulation.sleep(2 * all.length * RETRY_MS);
  reachRest();
  // A design may need another server now, which the client does not reach yet.
  await Promise.race([overtaking, context.simulation.sleep(2 * all.length * RETRY_MS)]);

  const reachAll = isolate(group, [holder, ...rest.slice(-Math.floor(all.length / 2))]);
  restartAll(group);
  for (const end of cuts) end();
  await context.within(PROGRESS_MS, 'the second append after a restart', overtaking);
  await inTime(group, second, { kind: 'get', key });

  reachAll();
  reachServers();
  await context.within(PROGRESS_MS, 'the first append after the end of all faults', halfDone);
  group.checkHistory();
}

/** Separates some servers from the other servers, but not from the clients. Returns the function that ends this. */
function isolate({ context, servers }: DesignGroup, side: Address[]): () => void {
  const from = servers.map(({ id }) => id).filter((id) => !side.includes(id));
  return context.startFault({ kind: 'partition', side, from });
}
