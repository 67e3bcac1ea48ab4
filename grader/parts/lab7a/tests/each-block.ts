/** An engine writes its files and closes. Then each experiment flips one bit in a copy of these files. */
import { gradedTest } from '#grader/catalogue/define-test';
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';

import { Blocks, type Place } from './scenarios/model/blocks';
import { EngineRun } from './scenarios/model/engine-run';
import { type Change, drawShape, drawValue } from './scenarios/model/shape';
import { ABOUT, drawsOf } from './rounds';

const STEPS = 24;
const FLIPS_MAX = 200;
const FLIPS_PER_SESSION = 6;

/** What `close` leaves can depend on what the engine did before. After each of these, bits flip in the last writes. */
const LAST_SESSIONS: readonly ((run: EngineRun) => Promise<void>)[] = [
  (run) => run.work(true),
  async (run) => {
    await run.work(true);
    run.losePower();
    await run.recover();
  },
  () => Promise.resolve(),
];

async function writeFiles(context: ScenarioContext, blocks: Blocks): Promise<EngineRun> {
  const shape = drawShape(drawsOf(context, 0), [12, 20]);
  const memoryBytes = Math.min(shape.memoryBytes, 8192);
  const run = new EngineRun(context, { ...shape, memoryBytes, readers: 0, hasSlowCalls: false }, 0);
  run.store.onCall = (about) => blocks.follow(about);
  await run.recover();
  for (let step = 1; step <= STEPS; step++) {
    run.beginStep(step);
    await run.work();
  }
  await run.close();
  run.losePower();
  return run;
}

function copyOf(context: ScenarioContext, original: EngineRun, number: number): EngineRun {
  const { shape } = original;
  // These batches make the engine compact, but leave most keys as they are.
  const drawBatch = (draws: Draws): Change[] => [
    [shape.keys[0]!, drawValue(draws, 16_000)],
    [draws.oneOf(shape.keys), drawValue(draws, 8)],
  ];
  const run = new EngineRun(context, { ...shape, writers: 1, drawBatch }, number);
  run.store.directory.copyFrom(original.store.directory);
  run.history = original.history.copy();
  return run;
}

async function damage(run: EngineRun, place: Place | undefined): Promise<void> {
  const { store, draws } = run;
  const [bit, isAfterOpen, sequel] = [draws.below(8), draws.oneIn(4), draws.below(12)];
  // An engine that verifies its files only in `open` misses a later flip.
  if (isAfterOpen) await run.open();
  const file = store.directory
    .list()
    .filter(({ size }) => size > 0)
    .findIndex(({ name }) => name === place?.name);
  const fault = file < 0 ? undefined : ({ kind: 'flipped bit', file, byte: place!.byte, bit } as const);
  run.isDamaged = await run.during(fault, () => Promise.resolve());
  const isOpen = isAfterOpen || (await run.open());
  if (isOpen) await run.checkRecovered(Infinity);
  // A compaction can copy damaged bytes under a new checksum, and an `open` that fails can destroy the evidence.
  if (isOpen && sequel > 1) return;
  for (let step = STEPS + 1; step <= STEPS + (sequel === 0 ? 8 : 0); step++) {
    run.beginStep(step);
    await run.work();
  }
  await run.close();
  if (!isOpen) store.crash('cached');
  if (await run.open()) await run.checkRecovered();
}

export const everyBlock = gradedTest('lab7a', 'every-block', {
  ...ABOUT,
  title: 'A bit flips in each kind of block, and in each byte of small headers: the engine gives no wrong answer',
  points: 5,
  seeds: 4,
  references: 'Ganesan et al., Redundancy Does Not Imply Fault Tolerance (2017)',
  docsAnchor: 'damage',
  faults: ['flipped bit'],
  maxMilliseconds: 600_000,
  async run(context) {
    const blocks = new Blocks();
    const original = await writeFiles(context, blocks);
    let places: Place[] | undefined;
    await context.part(async () => {
      const run = copyOf(context, original, 1);
      run.store.onCall = (about) => blocks.followRead(about);
      await run.open();
      await run.checkRecovered(Infinity);
      places = blocks.choosePlaces(drawsOf(context, 1), original.store.directory.list());
    });
    let number = 1;
    const flip = (place: Place | undefined): Promise<void> => {
      const run = number++;
      return context.part(async () => {
        if (place === undefined && places !== undefined) return;
        const copy = copyOf(context, original, run + 1);
        copy.store.describeByte = (name, byte) => blocks.describe({ name, byte });
        await damage(copy, place);
      });
    };
    // A part that runs alone has no places. It has the same number, and takes its place from the plan of faults.
    for (let i = 0; i < FLIPS_MAX; i++) await flip(places?.[i]);
    for (const [i, session] of LAST_SESSIONS.entries()) {
      original.beginStep(STEPS + 1 + i);
      await original.recover();
      await session(original);
      await original.close();
      original.losePower();
      const draws = drawsOf(context, 2 + i);
      for (let flips = 0; flips < FLIPS_PER_SESSION; flips++) await flip(blocks.drawRecent(draws));
    }
  },
});
