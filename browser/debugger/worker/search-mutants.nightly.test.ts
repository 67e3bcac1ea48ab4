/**
 * Goal: when it starts ten steps before the bug of a wrong solution shows, the debugger's search finds the bug. From
 * the same state, it finds nothing in the reference solution. The tests start from shrunk runs in which mutants of all
 * labs fail. A starting point that lists `decisions` is a passing run, so there the search must add a decision to make
 * it fail.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { sessionOn } from '#browser/debugger/testing/session-on';
import type { Searched } from '#cli/debug/messages';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import type { RunVariation } from '#harness/scenario/context';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { lengthenStacks } from '#harness/workers/lockdown';

interface Start {
  readonly mutant: string;
  readonly test: string;
  readonly seed: number;
  readonly variation: RunVariation;
  readonly step: number;
  readonly decisions?: readonly DecisionAt[];
  readonly property: string;
}

const SMALL: RunVariation = { minimalLatency: true, stores: 1, operations: {}, faults: [] };

const STARTS: readonly Start[] = [
  {
    mutant: 'lab2a/vote-twice-in-a-term',
    test: 'lab2aa/simulated-elections',
    seed: 1,
    variation: {
      faults: [{ kind: 'reordering', from: 'any', to: 'any', fromMs: 265, toMs: 664, perMille: 488, extraMs: 51 }],
      operations: {},
      stores: 1,
    },
    step: 29,
    decisions: [{ step: 29, do: 'run', event: 'store 2 timer' }],
    property: 'one vote per term',
  },
  {
    mutant: 'lab2a/vote-for-older-log',
    test: 'lab2ab/simulated-network',
    seed: 1,
    variation: { ...SMALL, faults: [{ kind: 'clog', from: 'any', to: 2, fromMs: 411, toMs: 998 }] },
    step: 72,
    decisions: [{ step: 70, do: 'run', event: 'store 2 timer' }],
    property: 'vote for an up-to-date log',
  },
  {
    mutant: 'lab4b/no-conflict-check',
    test: 'lab4b/concurrent-requests',
    seed: 4,
    variation: { ...SMALL, operations: { '2.4': 680, '1.5': 970, '2.5': 1090, '1.6': 1090 } },
    step: 10,
    decisions: [{ step: 10, do: 'run', event: 'store 1 → client 1' }],
    property: 'linearizability',
  },
  {
    mutant: 'lab2b/vote-not-persisted',
    test: 'lab2b/steady-clients',
    seed: 1,
    variation: SMALL,
    step: 71,
    property: 'persisted before sent',
  },
  {
    mutant: 'lab3b/early-vote-forgotten',
    test: 'lab3b/away-during-splits',
    seed: 1,
    variation: SMALL,
    step: 138,
    property: 'monotonic term',
  },
];

/**
 * The maximum number of runs that one search may try. The limit is lower for the reference solution, where the search
 * finds nothing and so always reaches the limit.
 */
const RUNS = { mutant: 100, reference: 40 };

const folder = mkdtempSync(join(tmpdir(), 'typekv-searched-'));

beforeAll(lengthenStacks);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function searchIn(
  solution: string,
  { test, seed, variation, step, decisions = [] }: Start,
  maxRuns: number,
): Promise<Searched> {
  const session = sessionOn(test, solution, { seed, variation });
  return session.answer({ kind: 'search', step, decisions, maxRuns }) as Promise<Searched>;
}

test.each(STARTS)('$mutant is found, and nothing in the reference', async (start) => {
  const home = join(folder, start.mutant);
  expect(
    injectMutant(
      findMutants().find(({ id }) => id === start.mutant)!,
      home,
    ),
  ).toBeUndefined();
  const { found } = await searchIn(join(home, 'reference'), start, RUNS.mutant);
  expect(found?.end.property).toBe(start.property);
  // A starting point that lists `decisions` is a passing run, so the search must have added a decision to make it fail.
  expect(found!.decisions.length > (start.decisions?.length ?? 0)).toBe(start.decisions !== undefined);
  expect((await searchIn(join(PROJECT_ROOT, 'reference'), start, RUNS.reference)).found).toBeUndefined();
});
