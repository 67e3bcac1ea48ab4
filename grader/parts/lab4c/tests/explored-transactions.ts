/**
 * Goal: two transactions have snapshot isolation in whatever order their steps happen, and wherever their clients
 * crash. Method: for each of the `PAIRS`, all orders are explored within the limits of `DISTURBANCES`.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { allStates } from '#grader/parts/scenarios/all-states';
import { percolator } from '#grader/parts/scenarios/references';
import {
  type TransactionExploration,
  exploreTransactions,
} from '#harness/exploration/transactions/explore-transactions';
import type { Disturbances } from '#harness/exploration/transactions/group-steps';
import { recordPath } from '#harness/exploration/transactions/record-path';
import { printPath, printSteps } from '#harness/exploration/transactions/step';
import type { ScenarioContext } from '#harness/scenario/context';
import { violation } from '#harness/verdict/verdict';

import { type ExploredPair, PAIRS } from './explored-pairs';
import { regionRunner, regionWith } from './explored-regions';

/** The state limit. The reference reaches fewer states: see tests/grader/two-sided.acceptance.test.ts. */
const STATES_MAX = 50_000;

/**
 * The limits on lock expirations and duplicated requests in each exploration. The first allows none, because its
 * failures are the easiest to understand.
 */
export const DISTURBANCES: readonly Disturbances[] = [
  { expirations: 0, copies: 0 },
  { expirations: 1, copies: 1 },
];

export async function explorePair(
  context: ScenarioContext,
  { programs, keys, before }: ExploredPair,
  disturbances: Disturbances,
): Promise<TransactionExploration> {
  const data = keys.map((ofRegion) => regionWith(Object.fromEntries(ofRegion.map((key) => [key, before[key]!]))));
  const run = await regionRunner(context);
  const settled = (): Promise<void> => context.simulation.sleep(0);
  const bounds = { disturbances, maxStates: STATES_MAX, onlyPath: context.onlyPath };
  return exploreTransactions({ programs, keys, before, data, run, settled, ...bounds });
}

export const exploredTransactions = gradedTest('lab4c', 'explored', {
  method: 'exploration',
  title:
    'Four pairs of transactions have snapshot isolation in every order of their steps, with crashes, at most one ' +
    'expiry of locks and at most one duplicate',
  points: 3,
  seeds: 1,
  coveragePoints: ['write skew'],
  references: percolator('section 2.2'),
  docsAnchor: 'every-order-of-steps',
  casesAreParts: false,
  cases: () =>
    DISTURBANCES.flatMap((disturbances) =>
      PAIRS.map((pair) => testCase(pair.title, (context) => check(context, pair, disturbances))),
    ),
});

/** Runs the pair's clients on the solution's handlers in every order, and reports the shortest order that fails. */
async function check(context: ScenarioContext, pair: ExploredPair, disturbances: Disturbances): Promise<void> {
  const { failure, states, isComplete, ends } = await explorePair(context, pair, disturbances);
  context.simulation.record('world', 'explored', { states, complete: isComplete });
  if (isComplete) context.cover(allStates(states));
  if (ends['write skew'] > 0) context.cover('write skew');
  if (failure === undefined) return;
  const { property, message, path, unsafe } = failure;
  recordPath(path, context.simulation);
  context.failingPath = printSteps(path);
  throw violation(
    property,
    `${message}\nThe shortest sequence of steps that leads to it:\n${printPath(path)}`,
    [],
    () => ({ unsafe }),
  );
}
