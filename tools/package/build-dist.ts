import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { debuggerPrograms } from '#browser/build/debugger-programs';
import { BUILT } from '#cli/debug/programs';
import { guidedStubs } from '#cli/pack/stub-texts';
import { showProgress } from '#cli/progress/progress';
import { GUIDED_STUBS } from '#grader/next/hints-of-part';
import type { Edition } from '#grader/edition';
import { removeFolder } from '#server/system/files';
import { buildSite } from '#tools/site/build-site';
import { withCachedGenerators } from '#tools/site/cache/generators';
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
  removeFolder(dist);
  showProgress('Compiling the programs of the package');
  compilePrograms(dist);
  // The bundler works in another process, so start it now. Its error is reported when its result is needed.
  const programs = playgroundAssets();
  programs.catch(() => undefined);
  // The tasks refer to the generated stubs, because `labs/` may have been edited.
  const playground = async (library: Library): Promise<ReadonlyMap<string, string>> =>
    new Map([...(await programs), tasksScript(library, await guidedStubs())]);
  await withCachedGenerators((generators) =>
    buildSite({ output: join(dist, 'site'), edition, playground, generators, progress: showProgress }),
  );
  const { page, worker } = await debuggerPrograms();
  writeFileSync(join(dist, BUILT.page), page);
  writeFileSync(join(dist, BUILT.worker), worker);
  writeFileSync(join(dist, GUIDED_STUBS), JSON.stringify(Object.fromEntries(await guidedStubs())));
}
