/**
 * Goal: the watchdog does not take a long test for an endless loop, even if the machine or the solution is slow.
 * Method: count the calls of the solution between two signs of progress, in the tests that call it most without events.
 */
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import type { CodeSource } from '#harness/simulation/code-source';
import { requireModule } from '#harness/testing/require-module';
import { overwrittenProposal } from '#grader/parts/lab2b/tests/overwritten-proposal';
import { commonMajorities } from '#grader/parts/lab5c/tests/common-majorities';

async function mostCallsWithoutProgress(scenario: Scenario, module: string, name: string): Promise<number> {
  const reference = requireModule(module) as Record<string, (...args: unknown[]) => unknown>;
  const beats = [0];
  const callsPerBeat = new Map<number, number>();
  const counted = (...args: unknown[]): unknown => {
    callsPerBeat.set(beats[0]!, (callsPerBeat.get(beats[0]!) ?? 0) + 1);
    return reference[name]!(...args);
  };
  const counting = { ...reference, [name]: counted };
  const load = (asked: string): never => (asked === module ? counting : requireModule(asked)) as never;
  const code: CodeSource = { instance: () => ({ load }) };
  const { failure } = await runScenario(scenario, { seed: 1, code, keepEvents: false, beats });
  expect(failure).toBeUndefined();
  return Math.max(...new Set(callsPerBeat.values()));
}

test('the search for majorities without a common node reports progress for each change', async () => {
  expect(await mostCallsWithoutProgress(commonMajorities, '#labs/lab5c/configuration', 'changeConfiguration')).toBe(1);
});

test('a scripted store reports progress for each proposal', async () => {
  expect(await mostCallsWithoutProgress(overwrittenProposal, '#labs/lab2b/propose', 'proposeCommand')).toBe(1);
});
