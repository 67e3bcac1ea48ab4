/** Goal: a grade is the same in a browser as on the command line, event by event. */
import { join } from 'node:path';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser } from '#harness/report/testing/chromium';

import { BothHosts } from './testing/both-hosts';
import { STATEMENT_LINE, richSolution } from './testing/rich-solution';

/** Only every n-th graded test is compared here; this constant is n. The nightly test compares all of them. */
const SAMPLE = 8;

/** The mutants for comparing how failures are shrunk. The first needs three stores, and the second padding. */
const MUTANTS = ['lab2b/reads-share-a-reader', 'lab2c/compaction-deletes-at-most-5000'];

describeInBrowser('the grader', () => {
  let hosts: BothHosts;
  beforeAll(async () => (hosts = await BothHosts.start()));
  afterAll(() => hosts.close());

  test('a test has the same events with the same seed', async () => {
    const simulated = CATALOGUE.filter(({ kind }) => kind === 'simulated');
    const tests = simulated.filter((_, i) => i % SAMPLE === 0).map(({ id }) => ({ id, firstSeed: 1, seeds: 1 }));
    const { node, browser } = await hosts.grade(join(PROJECT_ROOT, 'reference'), tests);
    expect(browser).toEqual(node);
  });

  test('a disk error that nothing handles crashes its server at the same event', async () => {
    const tests = [{ id: 'lab7b/crashes', firstSeed: 1, seeds: 3 }];
    const { node, browser } = await hosts.grade(join(PROJECT_ROOT, 'reference'), tests);
    expect(browser).toEqual(node);
  });

  test.each([
    ['passes with the same events', '', { verdict: 'pass' }],
    ['fails at the same line', "throw new Error('mistake');", { place: `lab1/steps.ts:${STATEMENT_LINE}` }],
  ])('a solution with namespaces, decorators, using and an import cycle %s', async (_, statement, expected) => {
    const solution = richSolution(statement);
    const { node, browser } = await hosts.grade(solution.folder, [{ id: 'lab1/delete', firstSeed: 1, seeds: 2 }]);
    solution.discard();
    expect(node[0]).toMatchObject(expected);
    expect(browser).toEqual(node);
  });

  test.each(MUTANTS)('the wrong solution %s fails with the same shrunk run', async (mutant) => {
    const { node, browser } = await hosts.gradeMutant(mutant, { confirm: true });
    expect(node[0]).toHaveProperty('verdict', 'violation');
    expect(browser).toEqual(node);
  });
});
