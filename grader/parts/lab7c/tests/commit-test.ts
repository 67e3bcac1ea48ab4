import { type TestDefinition, gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';

/** A test of lab7c. A request and its answer take 2 to 6 ms. */
export function commitTest(name: string, definition: Omit<TestDefinition, 'references'>): SimulatedTest {
  return gradedTest('lab7c', name, {
    references: 'Peng and Dabek, Large-scale Incremental Processing (Percolator, 2010), section 2.2',
    network: { latencyMin: 1000, latencyMax: 3000 },
    seeds: 1,
    maxEvents: 1_000_000,
    maxMilliseconds: 10_000_000,
    recordsName: true,
    ...definition,
  });
}
