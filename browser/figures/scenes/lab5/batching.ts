import type { Box, Scene } from '#browser/figures/scene';
import { logBoxes } from '#browser/figures/scenes/log-boxes';
import { nowMs, offerExperiments, until } from '#browser/figures/scenes/steps';
import { counted } from '#browser/figures/words';
import { ReplicatorClient } from '#grader/scenarios/replicator/replicator-client';
import { requestsOf } from '#harness/scenario/replicator/key-value-machine';
import { ReplicatorGroup } from '#harness/scenario/replicator/replicator-group';
import { bytesOf } from '#kit/bytes';
import type { Entry } from '#kit/wire/raft';

const CLIENTS = 4;
const IN_TURN = `${CLIENTS} puts, one after the other`;
const AT_ONCE = `${CLIENTS} puts at once`;
/** Ten times as slow as in the graded tests, so that the picture can show each sync. */
const SPEED = { syncMs: 30, applyCallMs: 1, applyCommandMs: 0.2, tickMs: 50, maxPending: 64 } as const;

export const batching: Scene = {
  name: 'batching',
  title: 'Three stores and four clients. Puts that arrive while the disk is busy share one entry, and its syncs.',
  speed: 90,
  spanMs: 400,
  network: { latencyMin: 2_500, latencyMax: 4_000 },
  recordings: [
    {
      label: 'In turn, then at once',
      presses: [
        { atMs: 800, button: IN_TURN },
        { atMs: 1_150, button: AT_ONCE },
      ],
    },
  ],
  omits: ({ type }) => type.startsWith('heartbeat'),
  async run(stage) {
    const { context } = stage;
    const config = { electionTicks: 4, heartbeatTicks: 1 };
    const group = new ReplicatorGroup(context, { stores: 3, speed: SPEED, config, invariants: [] });
    const clients = Array.from({ length: CLIENTS }, () => new ReplicatorClient(context, group));
    const results = new Map<string, string>();
    let value = 0;
    const put = (client: ReplicatorClient): Promise<unknown> => client.put(bytesOf('x'), bytesOf(`${++value}`));
    const measure = async (name: string, run: () => Promise<unknown>): Promise<void> => {
      const lastIndex = (): number => group.leader()?.service?.node.status().lastIndex ?? 0;
      const [figures, begunMs, before] = [group.count(), nowMs(stage), lastIndex()];
      await run();
      const entries = counted(lastIndex() - before, 'entry', 'entries');
      results.set(name, `${name}: ${nowMs(stage) - begunMs} ms, ${entries}, ${counted(figures.syncs, 'sync')}.`);
    };
    stage.show('Logs, by index', () => logsOfReplicators(group));
    stage.tell(() => [`A sync takes ${SPEED.syncMs} ms.`, ...results.values()].join(' '));
    await group.start();
    await until(stage, () => group.isIdle());
    // Each client learns who leads, so that the search for the leader is not measured.
    await Promise.all(clients.map((client) => client.get(bytesOf('x'))));
    offerExperiments(stage, {
      [IN_TURN]: () =>
        measure(IN_TURN, async () => {
          for (const client of clients) await put(client);
        }),
      [AT_ONCE]: () => measure(AT_ONCE, () => Promise.all(clients.map(put))),
    });
    await context.simulation.idle();
  },
};

function logsOfReplicators({ stores }: ReplicatorGroup): Readonly<Record<string, readonly Box[]>> {
  const describe = (entry: Entry): string => {
    const requests = requestsOf(entry);
    if (requests.length === 0) return '–';
    return requests[0]!.put === undefined ? 'warm-up' : counted(requests.length, 'put');
  };
  return Object.fromEntries(
    stores.map(({ actor, service }) => [
      actor,
      service === undefined ? [] : logBoxes(service.node.inspect().log, describe),
    ]),
  );
}
