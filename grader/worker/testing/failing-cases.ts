/** Tests whose cases fail in different ways. The line that a failure must name has the case's title as its comment. */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { drawnRuns } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';

export const SOURCE_FILE = __filename;

const ABOUT = { title: 'A long title', points: 1, references: '', docsAnchor: 'requests' };
const DRAWS = purpose('draws');

const passes = testCase('A case passes', () => undefined);

function expectRight(): void {
  check(false, 'requests', () => 'Wrong.');
}

async function checksInHelper(context: ScenarioContext): Promise<void> {
  await context.simulation.sleep(1);
  expectRight(); // helper
}

function catchesFailure(): void {
  try {
    expectRight(); // caught
  } catch {
    // The run has failed nevertheless.
  }
}

async function waits(): Promise<void> {
  await new Promise(() => undefined);
}

class Model {
  run(): void {
    this.step();
  }

  private step(): void {
    expectRight(); // model
  }
}

function drawsRuns(context: ScenarioContext): Promise<void> {
  const model = new Model();
  return drawnRuns(context, DRAWS, 2, model.run.bind(model));
}

export const FAILING_CASES = {
  helper: gradedTest('lab1', 'helper', { ...ABOUT, cases: () => [passes, testCase('helper', checksInHelper)] }),
  caught: gradedTest('lab1', 'caught', { ...ABOUT, cases: () => [testCase('caught', catchesFailure), passes] }),
  stuck: gradedTest('lab1', 'stuck', {
    ...ABOUT,
    cases: () => [
      passes,
      testCase('stuck', waits), // stuck
    ],
  }),
  model: gradedTest('lab1', 'model', { ...ABOUT, casesAreParts: false, cases: () => [testCase('model', drawsRuns)] }),
};
