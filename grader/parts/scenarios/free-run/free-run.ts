import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { gradedTest } from '#grader/catalogue/define-test';
import { ALL_FAULTS } from '#grader/parts/scenarios/store/faults';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { PARTS } from '#kit/parts';
import { quantity } from '#kit/quantity';
import { type FreeRun, type FreeRunSize, freeRunId } from '#grader/catalogue/free-run-size';

import { runRaftNodes } from './raft-nodes';
import { runStoreClients } from './store-clients';
import { runTransactions } from './transactions';

/**
 * Creates an ungraded scenario (a "free run") with stores and clients that the user experiments with in the debugger.
 * All invariants are checked, and the history is checked after each answer.
 *
 * @param own the part's own scenario for the debugger, if it defines one
 * @returns `undefined` if `id` does not have the form `<part>/free-run-<stores>-<clients>`
 */
export function freeRunById(id: string, own?: FreeRun): SimulatedTest | undefined {
  const [, part, stores, clients] = /^(\w+)\/free-run-([1-9])-([1-9])$/.exec(id) ?? [];
  return part === undefined
    ? undefined
    : freeRun(part, { stores: Number(stores), clients: Number(clients) }, own ?? freeRunOf(part));
}

function freeRun(part: string, size: FreeRunSize, run: FreeRun): SimulatedTest {
  const name = freeRunId(part, size).split('/')[1]!;
  return gradedTest(part, name, {
    ...STORE_DEFAULTS,
    title:
      `${quantity(size.stores, 'store')} and ${size.clients} ${size.clients === 1 ? 'client' : 'clients'}: ` +
      'you decide what happens',
    points: 0,
    seeds: 1,
    // The user can inject any of these faults. None is injected at random.
    faults: ALL_FAULTS,
    references: LINEARIZABILITY,
    docsAnchor: 'linearizability',
    run: (context) => run(context, size),
  });
}

/**
 * Chooses the debugger's default scenario by the part's position in the course, because parts build on each other.
 * Optional parts use plain Raft nodes, unless they define their own scenario.
 */
function freeRunOf(name: string): FreeRun {
  const has = (first: string): boolean => positionOf(name) >= positionOf(first);
  if (!has('lab2b') || PARTS[positionOf(name)]?.optional === true) return runRaftNodes;
  if (has('lab4c')) return runTransactions;
  return (context, size) => runStoreClients(context, size, has('lab3b'));
}

function positionOf(part: string): number {
  return PARTS.findIndex(({ name }) => name === part);
}
