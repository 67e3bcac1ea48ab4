import type { RenderOptions } from '#cli/checkout';
import { DOCUMENTS } from '#cli/docs/navigation';
import { withPlaygroundData } from '#cli/docs/playground-data';
import { stubTexts } from '#cli/pack/stub-texts';
import { printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { EDITION } from '#grader/catalogue/course';
import { type Edition, thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';

import { BrokenDocs } from './broken-docs';
import { buildSite } from './build-site';
import { withCachedGenerators } from './cache/generators';
import { playgroundAssets } from './playground/playground-assets';
import { filesInLabs, tasksScript } from './playground/task-list';
import type { Library } from './read-documents';
import { updateTables } from './table-copies';

/**
 * Renders the pages of a checkout, and writes the generated tables into their files.
 *
 * @returns the number of pages; `undefined` if a page cannot be published. Then each problem was printed with its file
 *   and line.
 */
export async function renderSite({
  output,
  check,
  withoutSolutions,
  first,
}: RenderOptions): Promise<number | undefined> {
  // The pages for instructors and contributors show solutions, such as that of the example lab.
  const edition: Edition =
    withoutSolutions === true ? { kind: 'students', reference: new Set() } : thisEdition(EDITION);
  try {
    if (check === true) return await buildSite({ output: undefined, edition, progress: showProgress });
    // The bundler works in another process, so start it at once. Its error is reported when its result is needed.
    const programs = playgroundAssets();
    programs.catch(() => undefined);
    const stubs = withoutSolutions === true ? await stubTexts(EDITION) : filesInLabs();
    const playground = async (library: Library): Promise<ReadonlyMap<string, string>> => {
      const tasks = tasksScript(library, stubs);
      return withPlaygroundData(new Map([...(await programs), tasks]), edition.reference, stubs, EDITION.help);
    };
    return await withCachedGenerators((generators) => {
      const updateDocuments = (): boolean => updateTables(PROJECT_ROOT, DOCUMENTS, generators);
      return buildSite({
        output,
        edition,
        stubs,
        playground,
        generators,
        first,
        updateDocuments,
        progress: showProgress,
      });
    });
  } catch (error) {
    if (!(error instanceof BrokenDocs)) throw error;
    printError(error.message);
    return undefined;
  }
}
