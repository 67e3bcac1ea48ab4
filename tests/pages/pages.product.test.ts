/** Goal: the commands of a page work in their order, and print what the page shows. README.md has the method. */
import { spawnSync } from 'node:child_process';

import { needing } from '#harness/testing/missing-programs';

import { WALKS } from './followed-pages';
import { PageReader, timeoutOf } from './page-reader';

let reader: PageReader | undefined;

afterEach(() => reader?.leave());

for (const walk of WALKS) {
  const { page, sections, needs = 'bash' } = walk;
  const name = sections === undefined ? page : `${page}#${sections.join(', #')}`;
  needing(needs, spawnSync(needs, ['--version']).error === undefined).test(`a reader can follow ${name}`, async () => {
    jest.setTimeout(timeoutOf(walk));
    reader = await PageReader.arrive(walk);
    await reader.follow(walk);
  });
}
