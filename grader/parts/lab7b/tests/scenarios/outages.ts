/** The scenario of lab7b with long outages, and the loss of one type of message after the other. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { Address } from '#harness/simulation/address';
import { purpose } from '#harness/simulation/choices/choices';
import type { Observation } from '#harness/simulation/faults/tactics/player';

import { IN_FLIGHT_MS, ScriptRound } from './round';
import { startGroup } from './scripts';
import { PROGRESS_MS } from './workload';

const DURATION = purpose('long outage: how long');

/** A backoff without a limit grows beyond `PROGRESS_MS` in this time. Outages last up to twice as long. */
const OUTAGE_MS_MIN = 40_000;
/** A script loses at most so many types of messages. */
export const TYPES_MAX = 10;

type Wait = (outageMs: number, work: Promise<unknown>) => Promise<void>;

/**
 * An append waits during an outage, at whose end the busiest server crashes. First the client is mute, then all servers
 * are, and then each type of message is lost.
 */
export async function longOutage(context: ScenarioContext): Promise<void> {
  const group = startGroup(context);
  const client = group.client();
  const ids = group.servers.map(({ id }) => id);
  let number = 0;
  const play = async (mute: readonly Address[], wait: Wait): Promise<void> => {
    const outageMs = OUTAGE_MS_MIN + context.simulation.choices.choose(DURATION, 0, number, OUTAGE_MS_MIN);
    const [round, key] = [new ScriptRound(group), `k${number++}`];
    await round.begin(client, key);
    const cuts = mute.map((from) => context.startFault({ kind: 'cut', from, to: 'any' }));
    const work = round.call(client, { kind: 'append', key, value: 'new;' });
    await wait(outageMs, work);
    const busiest = context.tactics.busiest(ids);
    group.servers.find(({ id }) => id === busiest)!.crash('lost');
    for (const end of cuts) end();
    await context.within(PROGRESS_MS, `an append after an outage of ${outageMs} ms`, work);
    await round.finish(client, [key]);
  };
  for (const mute of [[client.node.id], ids]) await play(mute, (outageMs) => context.simulation.sleep(outageMs));
  const lostTypes = new Set<string>();
  for (let tried = 0; tried === lostTypes.size && tried < TYPES_MAX; tried++)
    await play([], (outageMs, work) => loseNewType(context, ids, lostTypes, work, outageMs));
}

/**
 * Loses the messages of the first type between these servers that is not in `lostTypes`, and adds that type. Returns
 * when `work` is done, or the loss has lasted `lossMs`.
 */
export async function loseNewType(
  context: ScenarioContext,
  servers: readonly Address[],
  lostTypes: Set<string>,
  work: Promise<unknown>,
  lossMs: number,
): Promise<void> {
  const { simulation } = context;
  const done = Promise.allSettled([work]).then(() => undefined);
  const isNew = ({ kind, actor, other, type }: Observation): boolean =>
    kind === 'send' && servers.includes(actor) && servers.includes(other!) && !lostTypes.has(type!);
  const sent = await Promise.race([done, context.tactics.next(isNew)]);
  if (sent === undefined) return;
  const { actor, type } = sent;
  lostTypes.add(type!);
  const links = servers.flatMap((from) => servers.filter((to) => to !== from).map((to) => ({ from, to })));
  // The first messages of this type have already left, and only a cut stops them.
  for (const link of links.filter(({ from }) => from === actor))
    void simulation.sleep(IN_FLIGHT_MS).then(context.startFault({ kind: 'cut', ...link }));
  const ends = links.map((link) => context.startFault({ kind: 'loss', ...link, perMille: 0, type }));
  await Promise.race([done, simulation.sleep(lossMs)]);
  for (const end of ends) end();
}
