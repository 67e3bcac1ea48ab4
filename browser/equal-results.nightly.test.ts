/**
 * Goal: each solution has the same grade in a browser as on the command line, event by event.
 * Method: grade the reference, the stubs, and a sample of the mutants in both places, and compare.
 */
import { join } from 'node:path';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { readKnownKills } from '#grader/mutants/known-kills';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser } from '#harness/report/testing/chromium';

import { BothHosts } from './testing/both-hosts';

// The first seed of every test needs several minutes of processor time, in both places together.
jest.setTimeout(1_200_000);

const SAMPLES = 30;

describeInBrowser('the grader', () => {
  let hosts: BothHosts;
  beforeAll(async () => (hosts = await BothHosts.start()));
  afterAll(() => hosts.close());

  test.each(['labs', 'reference'])('%s has the same verdict and events in each simulated test', async (solution) => {
    const tests = CATALOGUE.flatMap(({ id, kind }) => (kind === 'simulated' ? [{ id, firstSeed: 1, seeds: 1 }] : []));
    const { node, browser } = await hosts.grade(join(PROJECT_ROOT, solution), tests);
    expect(browser).toEqual(node);
  });

  test('tests with many seeds have the same events in all of them', async () => {
    const tests = ['lab1/batch-atomic-in-crash', 'lab2b/steady-clients', 'lab4b/concurrent-prewrites'].map((id) => ({
      id,
      firstSeed: 1,
      seeds: 20,
    }));
    const { node, browser } = await hosts.grade(join(PROJECT_ROOT, 'reference'), tests);
    expect(browser).toEqual(node);
  });

  // Skip tests without a seed, which use real connections, and mutants of given code, which a browser cannot load.
  const kills = Object.entries(readKnownKills()).flatMap(([name, { seed }]) =>
    seed === null || name.startsWith('production/') ? [] : [name],
  );
  const samples = Array.from({ length: SAMPLES }, (_, i) => kills[Math.floor((i * kills.length) / SAMPLES)]!);

  test.each(samples)('%s has the same verdict and events', async (name) => {
    const { node, browser } = await hosts.gradeMutant(name);
    expect(node[0]).not.toHaveProperty('verdict', 'pass');
    expect(browser).toEqual(node);
  });
});
