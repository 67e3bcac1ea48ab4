import type { Box, Scene } from '#browser/figures/scene';
import { offerExperiments } from '#browser/figures/scenes/steps';
import { request } from '#browser/figures/services/request';

const BEFORE_SYNC = 'Lose power before the sync';
const AFTER_SYNC = 'Lose power after the sync';
/** The time of a write, of a sync, and of the power failure, in virtual milliseconds. */
const DISK_MS = 20;

/** The sectors of a log with two batches. The first sector of a batch has its length. */
const FIRST = ['A: 2 sectors', 'A'];
const SECOND = ['B: 3 sectors', 'B', 'B'];

/** The disk may keep any of the unsynced sectors. The scene chooses the case that a length cannot reveal. */
const LOST_SECTOR = 3;

export const tornWrite: Scene = {
  name: 'torn-write',
  title:
    'A log has two batches. The power failed before the second was synced. The file has its full size, but a ' +
    'sector in the middle of this batch has garbage.',
  speed: 60,
  spanMs: 260,
  network: { latencyMin: 5_000, latencyMax: 7_000 },
  recordings: [
    { label: BEFORE_SYNC, presses: [{ atMs: 30, button: BEFORE_SYNC }] },
    { label: AFTER_SYNC, presses: [{ atMs: 30, button: AFTER_SYNC }] },
  ],
  async run(stage) {
    const { simulation } = stage.context;
    let log = { written: [] as string[], synced: 0, survived: [] as Box[] };
    let outcome = 'The engine appends each batch to a log, syncs it, and answers.';
    const store = stage.context.store(({ runtime }) =>
      Promise.resolve({
        async append(sectors: readonly string[]): Promise<void> {
          await runtime.sleep(DISK_MS);
          log.written.push(...sectors);
          await runtime.sleep(DISK_MS);
          log.synced = log.written.length;
        },
      }),
    );
    const client = stage.context.client();
    const append = (name: string, argument: readonly string[]): Promise<unknown> =>
      request(client, store, { what: `write ${name}`, method: 'append', argument, timeoutMs: 4 * DISK_MS });
    const losePower = async (isSynced: boolean): Promise<void> => {
      [log, outcome] = [{ written: [], synced: 0, survived: [] }, 'The client writes the batches A and B.'];
      await append('A', FIRST);
      const second = append('B', SECOND);
      await (isSynced ? second : simulation.sleep(2 * DISK_MS));
      store.crash();
      log.survived = log.written.map((text, i) => survivorOf(text, i, log.synced));
      await second;
      await simulation.sleep(DISK_MS);
      await store.start();
      outcome = log.survived.some(({ state }) => state === 'wrong')
        ? 'The file has its full size, and B has its length and its last sector. But its middle sector has garbage.'
        : 'Both batches were synced, so all their sectors have survived.';
    };
    stage.show('The sectors of the log', () => ({
      written: log.written.map((text, i) => boxOf(text, i, log.synced)),
      survived: log.survived,
    }));
    stage.tell(() => outcome);
    await store.start();
    offerExperiments(stage, { [BEFORE_SYNC]: () => losePower(false), [AFTER_SYNC]: () => losePower(true) });
    await simulation.idle();
  },
};

/** @param synced the number of sectors that are synced */
function boxOf(text: string, column: number, synced: number): Box {
  return { text, column, ...(column < synced ? { color: 1, meaning: 'synced' } : { color: 2, meaning: 'not synced' }) };
}

function survivorOf(text: string, column: number, synced: number): Box {
  if (column < synced || column !== LOST_SECTOR) return boxOf(text, column, synced);
  return { text: '?', column, color: 3, state: 'wrong', meaning: 'garbage' };
}
