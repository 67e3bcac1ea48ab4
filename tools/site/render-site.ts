import type { RenderOptions } from '#cli/checkout';
import { DOCUMENTS } from '#cli/docs/navigation';
import { withPlaygroundData } from '#cli/docs/playground-data';
import { printError } from '#cli/print';
import { thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';

import { BrokenDocs } from './broken-docs';
import { buildSite } from './build-site';
import { playgroundAssets } from './playground/playground-assets';
import { tasksScript } from './playground/task-list';
import type { Library } from './read-documents';
import { updateTables } from './table-copies';

/**
 * Renders the pages of a checkout, and writes the generated tables into their files.
 *
 * @returns the number of pages; `undefined` if a page cannot be published. Then each problem was printed with its file
 *   and line.
 */
export async function renderSite({ output, check, withoutSolutions }: RenderOptions): Promise<number | undefined> {
  const own = thisEdition();
  const edition = withoutSolutions === true ? { ...own, reference: new Set<string>() } : own;
  try {
    if (check === true) return await buildSite({ output: undefined, edition });
    updateTables(PROJECT_ROOT, DOCUMENTS);
    const playground = async (library: Library): Promise<ReadonlyMap<string, string>> => {
      printError('Building the playground and the debugger …');
      return withPlaygroundData(new Map([...(await playgroundAssets()), tasksScript(library)]), edition.reference);
    };
    return await buildSite({ output, edition, playground });
  } catch (error) {
    if (!(error instanceof BrokenDocs)) throw error;
    printError(error.message);
    return undefined;
  }
}
