/** A short workload runs once for each of its calls, with a fault in that call. */
import { gradedTest } from '#grader/catalogue/define-test';
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import type { FileEffect } from '#harness/simulation/faults/kinds/files';
import type { About } from '#harness/simulation/files/simulated-files';
import { SECTOR_BYTES } from '#kit/design/files';

import { EngineRun } from './scenarios/model/engine-run';
import { type Change, type Key, type Shape, drawValue, numberedKeys } from './scenarios/model/shape';
import { ABOUT } from './rounds';

const STEPS = 8;
/**
 * After these steps the process ends or the engine closes, so that the workload has the calls of both kinds of `open`.
 */
const [EXIT_STEP, CLOSE_STEP] = [2, 6];
const TARGETS_MAX = 200;
const KEYS = numberedKeys(12, ['default', 'write']);
/**
 * The maximum length of a value in each workload. The first writes twice its memory, so that most designs flush and
 * compact. The others run only for a design that has made few calls so far.
 */
const VALUE_BYTES_MAX = [200, 12_000, 1500, 200];

export function shortShape(valueBytesMax: number): Shape {
  const drawChange = (draws: Draws, key: Key): Change => [
    key,
    draws.oneIn(5) ? undefined : drawValue(draws, draws.below(valueBytesMax)),
  ];
  const drawBatch = (draws: Draws): Change[] => draws.some(KEYS, 2).map((key) => drawChange(draws, key));
  return { memoryBytes: 2048, keys: KEYS, writers: 3, syncOneIn: 3, readers: 0, drawBatch };
}

interface Experiment {
  /** The calls that get a fault. */
  applies(about: About): boolean;
  /** Only so many of them get one. Default: all. */
  readonly targetsMax?: number;
  fault(call: number): FileEffect;
  /** Runs after the stage that had the fault. Then the power fails. */
  goOn(run: EngineRun): Promise<void>;
}

/** Returns whether the workload has a call with the number `target`. */
async function runOnce(run: EngineRun, { applies, fault, goOn }: Experiment, target: number): Promise<boolean> {
  let calls = 0;
  run.aimAt = () => (about, call) => (applies(about) && ++calls === target ? fault(call) : undefined);
  const hasStruck = (): boolean => run.store.lastFault !== undefined;
  await run.recover();
  for (let step = 1; step <= STEPS && !hasStruck(); step++) {
    run.beginStep(step);
    await run.work();
    if (!hasStruck() && step === EXIT_STEP) run.store.crash('cached');
    if (!hasStruck() && (step === CLOSE_STEP || step === STEPS)) await run.close();
    if (!hasStruck()) await run.recover();
  }
  if (!hasStruck()) return false;
  run.beginStep(STEPS + 1);
  await goOn(run);
  run.losePower();
  await run.recover();
  return true;
}

/** @param callsMax no further workload begins after so many calls */
async function enumerate(context: ScenarioContext, callsMax: number, experiments: Experiment[]): Promise<void> {
  let [number, calls] = [0, 0];
  for (const [script, valueBytesMax] of VALUE_BYTES_MAX.entries()) {
    if (calls > callsMax) return;
    for (const experiment of experiments) {
      let hasMore = true;
      // The parts are counted to the end, so that a part has the same number when it runs alone.
      for (let target = 1; target <= (experiment.targetsMax ?? TARGETS_MAX); target++) {
        await context.part(async () => {
          if (!hasMore) return;
          const run = new EngineRun(context, shortShape(valueBytesMax), number, script);
          hasMore = await runOnce(run, experiment, target);
          calls += run.store.directory.counters.calls;
        });
        number++;
      }
    }
  }
}

export const changesFiles = ({ call }: About): boolean => call !== 'read' && call !== 'list';
const harmfulFailure = (call: number): FileEffect => ({ kind: 'failing call', call, doesHarm: true });

const isSmallWrite = ({ call, length = 0 }: About): boolean => call === 'write' && length <= SECTOR_BYTES;

/** The process ends, and one of the first small writes of the next `open` fails. */
async function failRepair(run: EngineRun): Promise<void> {
  let skipped = run.draws.oneOf([0, 0, 1, 2]);
  run.store.crash('cached');
  run.mayRepeatOpen = false;
  await run.open((about, call) => (isSmallWrite(about) && skipped-- === 0 ? harmfulFailure(call) : undefined));
}

export const everyExit = gradedTest('lab7a', 'every-exit', {
  ...ABOUT,
  title: 'The process ends in each call of a short run, the engine opens again, and then the power fails',
  points: 5,
  seeds: 1,
  docsAnchor: 'crashes',
  faults: ['process exit'],
  coveragePoints: ['process exit'],
  maxMilliseconds: 600_000,
  run: (context) =>
    enumerate(context, 6000, [
      {
        applies: changesFiles,
        fault: (call) => ({ kind: 'process exit', call }),
        async goOn(run) {
          await run.recover();
          if (run.draws.oneIn(2)) await run.work(true);
        },
      },
      // The calls that create the first files never occur again, so their outcome is not left to chance.
      {
        applies: changesFiles,
        targetsMax: 12,
        fault: (call) => ({ kind: 'process exit', call }),
        async goOn(run) {
          await run.recover();
          await run.work(true);
          run.store.crash('lost');
        },
      },
    ]),
});

export const everyFailure = gradedTest('lab7a', 'every-failure', {
  ...ABOUT,
  title:
    'Each call of a short run fails in turn, and the engine loses nothing, whether it continues, closes or crashes',
  points: 5,
  seeds: 1,
  references: 'Rebello et al., Can Applications Recover from fsync Failures? (2020)',
  docsAnchor: 'failing-calls',
  faults: ['failing call'],
  coveragePoints: ['failing call'],
  maxMilliseconds: 600_000,
  run: (context) =>
    enumerate(context, 10_000, [
      // A later batch or a close can repair what a hidden failure has left, so here the power fails at once.
      { applies: ({ call }) => call === 'sync', fault: harmfulFailure, goOn: () => Promise.resolve() },
      {
        applies: ({ call }) => call === 'syncDirectory',
        fault: (call) => ({ kind: 'failing call', call, doesHarm: true, precedesPowerFailure: true }),
        goOn: (run) => run.work(true),
      },
      {
        applies: () => true,
        fault: harmfulFailure,
        async goOn(run) {
          await run.work(true);
          await run.close();
          if (run.draws.oneIn(2)) await run.recover();
        },
      },
      // An engine with two copies of a header has one left, and must not put that one at risk when it repairs them.
      { applies: isSmallWrite, targetsMax: 40, fault: harmfulFailure, goOn: failRepair },
    ]),
});
