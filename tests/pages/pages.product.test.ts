/** Goal: the commands of a page work in their order, and print what the page shows. README.md has the method. */
import { spawnSync } from 'node:child_process';

import { needing } from '#harness/testing/missing-programs';

import { WALKS } from './followed-pages';
import { PageReader, stepsOf } from './page-reader';

for (const walk of WALKS) {
  const { page, sections, needs = 'bash' } = walk;
  const name = sections === undefined ? page : `${page}#${sections.join(', #')}`;
  needing(needs, spawnSync(needs, ['--version']).error === undefined).describe(`a reader can follow ${name}`, () => {
    let reader: PageReader;
    let hasFailed = false;
    beforeAll(async () => (reader = await PageReader.arrive(walk)));
    afterAll(() => reader.leave());

    // Each step is a test, so that a step that hangs is named.
    test.each(stepsOf(walk))('through line $line', async (step) => {
      if (hasFailed) throw new Error('An earlier step has failed.');
      hasFailed = true;
      await reader.followStep(walk, step);
      hasFailed = false;
    });

    test('to its end, and its servers still run', () => reader.assertServersRun());
  });
}
