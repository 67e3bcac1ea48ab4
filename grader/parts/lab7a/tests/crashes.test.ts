/** Faults of files are ordinary faults. The engine under test keeps its data only in memory, so any crash shows it. */
import type { EngineBackend } from '#kit/engines/engine-backend';
import { MemTree } from '#kit/engines/mem-tree';
import { reportFault } from '#harness/report/report-fault';
import type { CodeSource } from '#harness/simulation/code-source';
import type { RunVariation } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import { shrink } from '#harness/shrinking/shrink';

import { powerFailures as scenario } from './crashes';

function createEngine(): EngineBackend {
  let tree = MemTree.empty();
  return {
    open() {},
    close() {},
    write: (batch) => void (tree = tree.apply(batch)),
    view: (content = tree) => ({
      get: (cf, key) => content.get(cf, key),
      cursor: (cf, range) => ({ ...content.cursor(cf, range), close() {} }),
      close() {},
    }),
  };
}

const code: CodeSource = { instance: () => ({ load: <Exports>() => ({ createEngine }) as Exports }) };
const runWith = (seed: number, variation?: RunVariation) =>
  runScenario(scenario, { seed, code, keepEvents: true, variation });

test('the plan of a run has its crashes: it repeats the run, and without it nothing crashes', async () => {
  const run = await runWith(1);
  expect(run.failure?.message).toMatch(/^Batch \d+ of client \d is lost. It was acknowledged/);
  expect(reportFault(run.faults.at(-1)!).label).toMatch(/store 1 loses its power|process of store 1 ends/);
  const faults = JSON.parse(JSON.stringify(run.faults)) as typeof run.faults;
  expect(await runWith(1, { faults })).toMatchObject({ traceHash: run.traceHash, faults });
  expect(await runWith(1, { faults: [] })).toMatchObject({ failure: undefined, faults: [] });
});

test('shrinking leaves one crash and one batch', async () => {
  const { run } = await shrink({ scenario, code, run: await runWith(1), maxEvents: 100_000 });
  expect([run.faults.length, Object.keys(run.operations).length]).toEqual([1, 1]);
});

test('the end of a process is not recorded as a power failure', async () => {
  const { trace } = await runWith(1, { faults: [{ kind: 'process exit', call: 1, stage: 2, store: 1, atMs: 0 }] });
  expect(trace.find(({ kind }) => kind === 'crash')?.data).toEqual({ keepsPower: true });
});
