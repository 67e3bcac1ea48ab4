import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { debuggerPrograms } from '#browser/build/debugger-programs';
import { BUILT } from '#cli/debug/programs';
import { guidedStubs } from '#cli/pack/stub-texts';
import { GUIDED_STUBS } from '#grader/next/hints-of-part';
import type { Edition } from '#grader/edition';
import { buildSite } from '#tools/site/build-site';
import { playgroundAssets } from '#tools/site/playground/playground-assets';
import { tasksScript } from '#tools/site/playground/task-list';
import type { Library } from '#tools/site/read-documents';

import { compilePrograms } from './build';

/**
 * Builds what only the npm package has: compiled programs, the pages with the playground, and the guided stubs.
 *
 * @param dist the folder, as an absolute path. Its files are replaced.
 */
export async function buildDist(dist: string, edition: Edition): Promise<void> {
  rmSync(dist, { recursive: true, force: true });
  compilePrograms(dist);
  // The tasks refer to the generated stubs, because `labs/` may have been edited.
  const playground = async (library: Library): Promise<ReadonlyMap<string, string>> =>
    new Map([...(await playgroundAssets()), tasksScript(library, await guidedStubs())]);
  // These run in parallel, because esbuild bundles in another process.
  const [{ page, worker }] = await Promise.all([
    debuggerPrograms(),
    buildSite({ output: join(dist, 'site'), edition, playground }),
  ]);
  writeFileSync(join(dist, BUILT.page), page);
  writeFileSync(join(dist, BUILT.worker), worker);
  writeFileSync(join(dist, GUIDED_STUBS), JSON.stringify(Object.fromEntries(await guidedStubs())));
}
