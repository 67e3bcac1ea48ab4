/**
 * Goal: the story of an own lab is chosen by facts, not by wording. Method: run the example's tests on each of its
 * mutants in this process, and explain the first failure before and after rewording it.
 */
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

import { collectTests } from '#grader/lab/declare-test';
import { LAB_REPORTING } from '#grader/lab/reporting';
import { PROJECT_ROOT } from '#grader/root';
import { reportedPart } from '#harness/report/decisive-part';
import { reportEvents } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import { explainRun } from '#harness/report/story/from-trace/explain-run';
import type { FailedRun } from '#harness/report/story/from-trace/subject';
import { restored, rewordedRun } from '#harness/report/testing/reword';
import { runScenario } from '#harness/scenario/run-scenario';
import type { CodeSource } from '#harness/simulation/code-source';
import { folderForFile } from '#harness/testing/fixtures';

import { readMutant } from './check/mutant-file';

const EXAMPLE = join(__dirname, 'example');
const SEEDS_MAX = 50;

/** The tests import the solution themselves, so no node loads a module. */
const NO_CODE: CodeSource = { instance: () => ({ load: () => undefined as never }) };

const home = folderForFile();

/** Copies the example with a mutant. Returns the path of its tests. */
function mutatedExample(mutant: string): string {
  const folder = join(home, mutant);
  cpSync(EXAMPLE, folder, { recursive: true });
  const changed = readMutant(join(EXAMPLE, 'mutants', mutant), join(folder, 'solution'));
  for (const [file, text] of changed) writeFileSync(file, text);
  const api = JSON.stringify(join(PROJECT_ROOT, 'grader', 'lab', 'index.ts'));
  for (const file of ['tests.ts', 'three-phase.ts'].map((name) => join(folder, name)))
    writeFileSync(file, readFileSync(file, 'utf8').replace("'typekv/lab'", api));
  return join(folder, 'tests.ts');
}

async function firstFailure(mutant: string): Promise<FailedRun> {
  const declared = collectTests('lab1', () => void createRequire(__filename)(mutatedExample(mutant)));
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    for (const each of declared) {
      const scenario = { ...each.test, reporting: LAB_REPORTING };
      const { failure, trace, ...run } = await runScenario(scenario, { seed, code: NO_CODE, keepEvents: true });
      if (failure === undefined) continue;
      const { events, names } = reportedPart(trace, failure.operations);
      const faults = [...run.scriptedFaults, ...run.faults].map((fault) => reportFault(fault, names));
      return { ...failure, topic: undefined, events: reportEvents(events), faults, illegalOperations: [] };
    }
  }
  throw new Error(`${mutant} survives.`);
}

test.each(readdirSync(join(EXAMPLE, 'mutants')))('rewording the run of %s changes no step or state', async (mutant) => {
  const run = await firstFailure(mutant);
  expect(explainRun(run).story.steps.length).toBeGreaterThan(2);
  expect(restored(explainRun(rewordedRun(run)))).toEqual(restored(explainRun(run)));
});
