/**
 * Goal: a failure of labs 5 and 6 marks a function only if it has the bug, or calls the function that has it. Method:
 * inject one mistake into the reference, and run a scripted test that finds it.
 */
import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { type Replacement, withReplacements } from '#grader/run/testing/broken-solution';
import { newLoader } from '#grader/worker/run-task';
import type { Clue } from '#harness/report/story/clue';
import { runScenario } from '#harness/scenario/run-scenario';

import { CheckedSolution } from './checked-solution';

async function functionsOf(testId: string, ...replacements: Replacement[]): Promise<readonly Clue[]> {
  const { folder, discard } = withReplacements(replacements);
  try {
    const test = testById(testId, EDITION) as SimulatedTest;
    const folders = foldersFor({ name: 'labs', folder }, select({ parts: [test.part] }, EDITION).parts, new Set());
    const checked = new CheckedSolution(folders, (compile) => newLoader(folders, EDITION, compile));
    const { functions = [], traceHash } = await checked.run(test, { seed: 1 });
    const plain = await runScenario(test, { seed: 1, code: newLoader(folders, EDITION), keepEvents: false });
    expect(traceHash).toBe(plain.traceHash);
    return functions;
  } finally {
    discard();
  }
}

function namesOf(clues: readonly Clue[]): string[] {
  return clues.map(({ place }) => place.function);
}

test('the function that the given code has called is named, with the function that it calls', async () => {
  const bug = ['lab5a/pre-vote.ts', 'state.term, 0);', 'state.term, state.leader);'] as const;
  const functions = await functionsOf('lab5a/ask-first', bug);
  expect(namesOf(functions)).toEqual(['tickPreVote']);
  expect(functions[0]!.claim).toContain('It calls `startPreVote`.');
});

const KEEPS_HANDLE = ['lab6a/write-rows.ts', ' || !equalBytes(before.value, after.value)', ''] as const;

test('the functions with which a test inspects a result are not named', async () => {
  expect(namesOf(await functionsOf('lab6a/updates', KEEPS_HANDLE))).toEqual(['updateRow']);
});

test('a correct function is not named alone because a wrong one has called it last', async () => {
  const old = 'if (!equalBytes(old.handle, next.handle)) transaction.delete(rowKey(table, old.handle));';
  const bug = ['lab6a/write-rows.ts', old, 'await deleteRow(transaction, table, old);'] as const;
  expect(namesOf(await functionsOf('lab6a/updates', bug))).toContain('updateRow');
});

test('functions that share a state are named together', async () => {
  const bug = ['lab5b/lease.ts', 'reads.hasTransferred = true;', 'reads.leaseEndsAt = -Infinity;'] as const;
  const names = namesOf(await functionsOf('lab5b/leases-and-transfers', bug));
  expect(names).toEqual(expect.arrayContaining(['giveUpLease', 'hasLease']));
});

test('a passing run names no function', async () => {
  expect(await functionsOf('lab6b/order-of-states')).toEqual([]);
});
