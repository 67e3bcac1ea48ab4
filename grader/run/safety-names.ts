/**
 * The name of a property decides whether a violation is unsafe only if its check cannot say so: in an instructor's
 * test, and in results that version 0.6.0 or an earlier one has stored. Both lists are released, so do not change them.
 */
import { Course } from '#grader/catalogue/course';
import { findTest } from '#grader/catalogue/suites';

const IN_ANY_TEST: ReadonlySet<string> = new Set([
  'acknowledged before committed',
  'atomicity',
  'commit index of a message',
  'committed before applied',
  'durability',
  'durable before acknowledged',
  'durable before sent',
  'elected by a majority',
  'election safety',
  'entries from the leader',
  'entries without rows',
  'leader append-only',
  'leader completeness',
  'linearizability',
  'lost updates',
  'monotonic term',
  'one vote per term',
  'order of applying',
  'partitioned leader',
  'persisted before sent',
  'regions of a store',
  'regions on disk',
  'repeatable reads',
  'rows without entries',
  'snapshot isolation',
  'state machine safety',
  'total balance',
  'true outcomes',
  'vote for an up-to-date log',
]);

const IN_OUR_SIMULATIONS: ReadonlySet<string> = new Set([
  'applied state',
  'campaigns of members',
  'commit',
  'latches',
  'log matching',
  'log on disk',
  'one change at a time',
  'reads of locked keys',
  'removed peer',
  'write conflicts',
]);

export function hasSafetyName(testId: string, property: string): boolean {
  return IN_ANY_TEST.has(property) || (IN_OUR_SIMULATIONS.has(property) && isOurSimulation(testId));
}

function isOurSimulation(testId: string): boolean {
  const test = findTest(testId, new Course());
  return test?.kind === 'simulated' && test.method !== 'scripted';
}
