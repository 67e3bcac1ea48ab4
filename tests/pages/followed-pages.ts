/** Every page with a sequence of commands is in one of these lists. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { callCluster } from '#server/supervisor/control-client';

import type { PageReader, Walk } from './page-reader';

const SITES = 'sql/sites.acceptance.test.ts installs WordPress, and writes a post';

/** What `pages.acceptance.test.ts` follows, each entry in a fresh folder. */
export const WALKS: readonly Walk[] = [
  {
    page: 'README.md',
    skipped: { 'npm ci && npm test': 'CI runs it', 'npm ci && npx typekv grade': 'CI grades the whole reference' },
  },
  {
    page: 'docs/lab2b.md',
    sections: ['run-your-own-cluster'],
    written: ['lab1', 'lab2a', 'lab2b'],
    // The reader kills the leader on the status page.
    before: { 'npx typekv kv get': (reader) => reader.type('kill -9 4712') },
  },
  { page: 'docs/cluster.md' },
  {
    page: 'docs/cluster-operation.md',
    sections: [
      'back-up-the-data',
      'add-and-remove-stores',
      'restart-a-store',
      'if-a-disk-fails',
      'if-a-majority-is-lost',
    ],
    before: {
      'npx typekv kv put': (reader) => reader.type('npx typekv cluster --detach --solution reference'),
      'npx typekv cluster replace-store': (reader) => loseStore(reader, 3),
      'npx typekv cluster recover': (reader) => reader.type('rm -r .cluster/{store,scheduler}-{4,5}'),
    },
  },
  { page: 'docs/sql.md', needs: 'mariadb', skipped: { 'cp -rL': SITES, 'rm blog': SITES, PHP_CLI: SITES } },
];

/** The pages and sections that `WALKS` lacks, each with the test that runs its commands, or the reason why none can. */
export const NOT_WALKED: Readonly<Record<string, string>> = {
  'CONTRIBUTING.md': 'a list of independent commands, which CI runs',
  'docs/cluster-operation.md#several-machines': 'tests/cli/several-machines.acceptance.test.ts',
  'docs/course-file.md': 'tests/cli/course-file.acceptance.test.ts',
  'docs/debugging.md': 'tests/cli/debugging.acceptance.test.ts and package.acceptance.test.ts',
  'docs/gradebook.md': 'independent commands',
  'docs/grading.md': 'independent commands',
  'docs/instructors.md': 'tests/cli/class.acceptance.test.ts and edition.acceptance.test.ts',
  'docs/lab6a.md': 'tests/cli/sql.acceptance.test.ts',
  'docs/lab7a.md': 'independent commands',
  'docs/start.md': 'tests/cli/edition.acceptance.test.ts and documented-outputs.acceptance.test.ts',
  'docs/systems.md': 'it needs pnpm',
  'docs/upgrading.md': 'tests/cli/edition.acceptance.test.ts',
};

/** Ends the process of a store, and deletes its folder. */
async function loseStore({ home }: PageReader, storeId: number): Promise<void> {
  const directory = join(home, '.cluster');
  await callCluster(directory, 'POST', `/stores/${storeId}/kill`);
  rmSync(join(directory, `store-${storeId}`), { recursive: true });
}
