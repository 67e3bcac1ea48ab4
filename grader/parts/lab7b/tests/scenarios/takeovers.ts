/** The scenario of lab7b in which a read meets two unfinished takeovers, as in figure 8 of the Raft paper. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignGroup } from '#harness/scenario/design/design-group';
import { SETTLE_MS } from '#harness/simulation/faults/tactics/tactic';
import { WAIT_KINDS } from '#harness/simulation/held-waits';

import { RETRY_MS } from './late-messages';
import { HEAD_START_MS, ScriptRound, type Server, startScript } from './round';
import { inTime } from './scripts';
import { PROGRESS_MS } from './workload';

/** Most designs write at most this often on one server while they take over. */
const WRITES_MAX = 3;

/**
 * An update is on one disk only. A rival begins to take over without it, and is stopped after some writes. Then the
 * first server and a witness answer a get, while one write of either is held. That write is lost, and its server forms
 * a majority with the rival. Each combination of these choices gets a round.
 */
export async function takeovers(context: ScenarioContext): Promise<void> {
  const group = startScript(context);
  const [writer, reader] = [group.client(), group.client()];
  let number = 0;
  for (let rivalWrites = 2; rivalWrites <= WRITES_MAX; rivalWrites++) {
    for (let heldWrite = 1; heldWrite <= WRITES_MAX; heldWrite++) {
      for (const holdsFirst of [true, false]) {
        const [round, key] = [new ScriptRound(group), `k${number++}`];
        const get = { kind: 'get', key } as const;
        const [first, rival, witness] = await round.begin(writer, key);
        for (const server of [rival, witness]) server.crash('lost');
        await round.atMost(RETRY_MS, round.call(writer, { kind: 'append', key, value: 'new;' }));
        round.separate(writer.node, group.servers);
        first.crash('lost');

        await startPair(group, rival, witness);
        const read = round.call(reader, get);
        await afterWrites(context, rival, rivalWrites, read);
        witness.crash('lost');
        await context.simulation.sleep(SETTLE_MS);
        rival.crash('lost');

        await startPair(group, first, witness);
        const [victim, partner] = holdsFirst ? [first, witness] : [witness, first];
        const reads = round.call(reader, get);
        await afterWrites(context, victim, heldWrite, reads);
        const hold = { kind: 'hold', store: victim.id, wait: WAIT_KINDS.indexOf('disk write'), nthName: 1 } as const;
        const release = context.tactics.start(hold, 'nothing may rely on it yet');
        await round.atMost(HEAD_START_MS, reads);
        for (const server of [victim, partner]) server.crash('lost');
        release();

        await startPair(group, rival, victim);
        await context.within(PROGRESS_MS, 'a get after two unfinished takeovers', reads);
        await inTime(group, reader, get);
        await round.finish(reader, [key]);
      }
    }
  }
}

/** Starts two servers so that the first one usually takes over. */
async function startPair({ context }: DesignGroup, first: Server, second: Server): Promise<void> {
  first.restart();
  await context.simulation.sleep(HEAD_START_MS);
  second.restart();
}

/** Returns when the server begins its `count`-th write, or when `work` is done. */
async function afterWrites(
  context: ScenarioContext,
  server: Server,
  count: number,
  work: Promise<unknown>,
): Promise<void> {
  let writesLeft = count;
  const write = context.tactics.next(
    ({ kind, actor }) => kind === 'write' && actor === server.id && --writesLeft === 0,
  );
  await Promise.race([write, work]);
}
