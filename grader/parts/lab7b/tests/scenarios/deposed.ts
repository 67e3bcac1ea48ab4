/** The scenario of lab7b that reads at a server as soon as the others have replaced it. It tests leases. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignGroup } from '#harness/scenario/design/design-group';
import { WAIT_KINDS } from '#harness/simulation/held-waits';

import { RETRY_MS } from './late-messages';
import { HEAD_START_MS, ScriptRound, type Server, startScript } from './round';
import { PROGRESS_MS } from './workload';

/** What happens when the server that serves is cut off. Its helper is the last server that it has reached. */
const EVENTS = ['helper restarts', 'others restart', 'server restarts', 'pause', 'late timer', 'late answers'] as const;

/** The writers begin at different times, so that one of them retries soon after the others have taken over. */
const WRITER_GAP_MS = 70;

/**
 * Each event gets two rounds. In the second one, the third server has been cut off from the serving one for long, so it
 * is already trying to take over.
 */
export async function deposed(context: ScenarioContext): Promise<void> {
  const { simulation } = context;
  const group = startScript(context);
  const [reader, ...writers] = [group.client(), group.client(), group.client(), group.client()];
  for (const event of EVENTS) {
    for (const hasRival of [false, true]) {
      const [round, key] = [new ScriptRound(group), hasRival ? `${event}, rival` : event];
      const get = { kind: 'get', key } as const;
      const [serving, helper, rival] = await round.begin(reader, key);
      round.separate(reader.node, [helper, rival]);
      for (const writer of writers) round.separate(writer.node, [serving]);
      if (hasRival) round.separate(serving, [rival]);
      await round.atMost(HEAD_START_MS, round.call(reader, get));
      if (hasRival) await simulation.sleep(HEAD_START_MS);

      if (event === 'late answers') await stretchAnswers(group, serving);
      if (event === 'late timer') round.onFinish(await holdTimer(context, serving));
      for (const { id } of [helper, rival])
        round.onFinish(context.startFault({ kind: 'cut', from: serving.id, to: id }));
      if (event !== 'late answers') round.separate(serving, [helper, rival]);
      if (event === 'pause') serving.pause();
      if (event === 'helper restarts' || event === 'others restart') helper.crash('lost');
      if (event === 'others restart') rival.crash('lost');
      if (event === 'server restarts') serving.crash('lost');
      group.start();

      const updates = writers.map(async (writer, i) => {
        await simulation.sleep(i * WRITER_GAP_MS);
        await round.call(writer, { kind: 'append', key, value: `${writer.id};` });
      });
      await round.atMost(PROGRESS_MS, Promise.race(updates));
      const read = round.call(reader, get);
      if (event === 'pause') {
        await simulation.sleep(WRITER_GAP_MS);
        serving.resume();
      }
      await round.atMost(RETRY_MS, read);
      await simulation.sleep(writers.length * WRITER_GAP_MS);
      await round.finish(reader, [key]);
    }
  }
}

/** Delays the messages of the other servers more and more, so that they keep arriving for three more seconds. */
async function stretchAnswers({ context, servers }: DesignGroup, { id: to }: Server): Promise<void> {
  const senders = servers.filter(({ id }) => id !== to);
  for (let extraMs = 200; extraMs <= 3_000; extraMs += 200) {
    const delays = senders.map(({ id }) => context.startFault({ kind: 'delay', from: id, to, extraMs }));
    await context.simulation.sleep(100);
    for (const end of delays) end();
  }
}

/** Holds a timer of the server, until the returned function is called. */
async function holdTimer({ tactics }: ScenarioContext, { id: store }: Server): Promise<() => void> {
  const hold = { kind: 'hold', store, wait: WAIT_KINDS.indexOf('timer'), nthName: 1 } as const;
  const release = tactics.start(hold, 'a lease must end without it');
  await tactics.next(({ kind }) => kind === 'hold', RETRY_MS);
  return release;
}
