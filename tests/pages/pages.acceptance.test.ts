/** Goal: the commands of a page work in their order, and print what the page shows. README.md has the method. */
import { spawnSync } from 'node:child_process';

import { needing } from '#harness/testing/missing-programs';

import { WALKS } from './followed-pages';
import { PageReader } from './page-reader';

const PAGE_MS = 300_000;

/** The timeout for a page that installs TypeKV. Its test also builds the package, and packs editions. */
const INSTALLATION_MS = 900_000;

let reader: PageReader | undefined;

afterEach(() => reader?.leave());

for (const walk of WALKS) {
  const { page, sections, installs, needs = 'bash' } = walk;
  const name = sections === undefined ? page : `${page}#${sections.join(', #')}`;
  needing(needs, spawnSync(needs, ['--version']).error === undefined).test(`a reader can follow ${name}`, async () => {
    jest.setTimeout(installs === true ? INSTALLATION_MS : PAGE_MS);
    reader = await PageReader.arrive(walk);
    await reader.follow(walk);
  });
}
