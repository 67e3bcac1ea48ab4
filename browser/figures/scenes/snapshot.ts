import type { Scene } from '#browser/figures/scene';
import { type KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import { MessageType } from '#kit/wire/raft';

import { logsOf } from './replicated-log';
import { writeSteadily } from './steady-writer';
import { SLOW_CLOCK_PPM, holdWhen } from './steps';

const PAUSE_MS = 60;

/** What a follower has missed while it was cut off. */
interface Absence {
  readonly store: KvStore;
  /** The end of its log when it was cut off. */
  readonly lastIndex: number;
  /** The end of the longest log when all were connected again. */
  missedIndex?: number;
  snapshotIndex?: number | undefined;
}

export const snapshot: Scene = {
  name: 'snapshot',
  title:
    'Three stores that discard old entries of their logs. ' +
    'One of them was away for so long that it gets a snapshot instead of entries.',
  speed: 140,
  spanMs: 1_000,
  network: { latencyMin: 6_000, latencyMax: 18_000 },
  omits: ({ type }) => type.startsWith('heartbeat') || type === 'append response',
  recordings: [
    {
      label: 'Cut a follower off for long',
      presses: [
        { atMs: 900, button: 'cut off follower' },
        { atMs: 2_650, button: 'connect' },
      ],
    },
    {
      label: 'Cut it off for a short time',
      presses: [
        { atMs: 900, button: 'cut off follower' },
        { atMs: 1_150, button: 'connect' },
      ],
    },
  ],
  async run(stage) {
    const { context } = stage;
    const config = { tickMs: 25, electionTicks: 8, heartbeatTicks: 3, logEntriesThreshold: 4, logEntriesLimit: 8 };
    let absence: Absence | undefined;
    const group = new StoreGroup(context, {
      stores: 3,
      config,
      onMessage: {
        receiving(storeId, { msgType, snapshot: sent }) {
          if (msgType === MessageType.MsgSnapshot && storeId === absence?.store.id)
            absence.snapshotIndex = sent?.metadata?.index;
        },
      },
    });
    stage.tell(() => describe(group, absence));
    holdWhen(stage, () => absence !== undefined && hasCaughtUp(absence));
    stage.control(group.stores);
    stage.offer({
      id: 'cut off follower',
      label: () => 'Cut a follower off',
      press() {
        const follower = group.stores.find((store) => store !== group.leader() && store.isUp);
        if (follower === undefined) return;
        stage.cutOff(follower);
        // Slow its clock down, so that it starts no election, which would distract from the snapshot.
        follower.clock.set(0, SLOW_CLOCK_PPM);
        absence = { store: follower, lastIndex: lastIndexOn(follower) };
      },
    });
    stage.offer({
      id: 'connect',
      label: () => 'Connect all',
      press() {
        for (const store of group.stores) stage.connect(store);
        absence?.store.clock.set(0, 0);
        if (absence !== undefined) absence.missedIndex ??= Math.max(...group.stores.map(lastIndexOn));
      },
    });
    stage.show('Logs, by index', () => logsOf(group));
    await group.start();
    await writeSteadily(stage, group, PAUSE_MS);
  },
};

function lastIndexOn({ service }: KvStore): number {
  return service?.store.peer(1)?.status().lastIndex ?? 0;
}

function hasCaughtUp({ store, lastIndex, missedIndex = Infinity, snapshotIndex }: Absence): boolean {
  const now = lastIndexOn(store);
  // After a snapshot, wait for more entries, so that the picture shows how the log continues.
  return now > lastIndex && now >= (snapshotIndex === undefined ? missedIndex : snapshotIndex + 2);
}

function describe(group: StoreGroup, absence: Absence | undefined): string {
  const discarded = group.leader()?.service?.store.peer(1)?.inspect().log.snapshotIndex;
  const leader = discarded === undefined ? 'There is no leader.' : `The leader's log begins at index ${discarded + 1}.`;
  if (absence === undefined) return leader;
  const past = `Store ${absence.store.id} was cut off when its log ended at index ${absence.lastIndex}.`;
  if (absence.snapshotIndex !== undefined)
    return (
      `${past} The leader discarded the next entries (“compact”), ` +
      `so it sent a snapshot of the data at index ${absence.snapshotIndex}.`
    );
  if (!hasCaughtUp(absence)) return `${past} ${leader}`;
  return `${past} The leader still had the missing entries, and sent them. No snapshot was needed.`;
}
