/** Goal: a browser names the line of an endless loop, as the command line does. */
import { inDelete } from '#grader/run/testing/broken-solution';
import { describeInBrowser } from '#harness/report/testing/chromium';

import { BothHosts } from './testing/both-hosts';

describeInBrowser('the grader', () => {
  let hosts: BothHosts;
  beforeAll(async () => (hosts = await BothHosts.start()));
  afterAll(() => hosts.close());

  test.each(['let left = 1;\n    while (left > 0) left++;', 'for (;;) await undefined;'])('%s', async (loop) => {
    const solution = inDelete(`    ${loop}`);
    const { node, browser } = await hosts.grade(solution.folder, [{ id: 'lab1/delete', firstSeed: 1, seeds: 1 }]);
    solution.discard();
    expect(node[0]).toHaveProperty('loop', expect.stringMatching(/^raw-api\.ts:\d+$/));
    expect(browser).toEqual(node);
  });
});
