import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { debuggerPrograms } from '#browser/build/debugger-programs';
import { PLAYGROUND_FOLDER as FOLDER } from '#cli/docs/playground-data';
import { REFERENCE_FIGURES } from '#grader/catalogue/reference-figures';
import { withLicences } from '#grader/output/licence-notices';
import { PROJECT_ROOT } from '#grader/root';
import { BUNDLE_OPTIONS } from '#harness/report/html/page';
import { STYLE } from '#harness/report/html/style';
import { STORY_STYLE } from '#harness/report/story/html/style';
import { type BundleOptions, cachedBundles } from '#harness/typescript/cached-bundles';
import { FREE_PLAY_PAGE } from '#tools/site/figures';

import { FREE_PLAY, REPORT_FRAME } from './playground-page';

/** The compiler is added as it is installed: bundling it takes seconds, and would add a megabyte to the package. */
const SCRIPTS: BundleOptions = { ...BUNDLE_OPTIONS, external: ['typescript'] };

/** The page shows the figures of the reference, but cannot load them from the folders of the parts. */
const FIGURES = {
  'grader/catalogue/reference-figures.ts': `export const REFERENCE_FIGURES = ${JSON.stringify(REFERENCE_FIGURES)};`,
};

/**
 * The programs and styles of the playground, by their paths in the site. They are the same in every edition.
 * `withPlaygroundData` adds the grader, the debugger, and the code and the pages on which they work.
 */
export async function playgroundAssets(): Promise<ReadonlyMap<string, string>> {
  const [[page, report, types, freePlay]] = await Promise.all([
    cachedBundles(
      PROJECT_ROOT,
      SCRIPTS,
      [
        'browser/playground/page/main.ts',
        'browser/playground/report/main.ts',
        'browser/playground/types/worker.ts',
        'browser/playground/page/free-play.ts',
      ],
      FIGURES,
    ).then((bundles) => bundles.map(({ code, inputs }) => withLicences(code, inputs))),
    // `withPlaygroundData` needs these, so put them into the cache meanwhile.
    debuggerPrograms(),
  ]);
  return new Map([
    [`${FOLDER}/style.css`, readFileSync(join(__dirname, 'style.css'), 'utf8') + STORY_STYLE],
    [`${FOLDER}/page.js`, page!],
    [FREE_PLAY_PAGE, FREE_PLAY],
    [`${FOLDER}/free-play.js`, freePlay!],
    [`${FOLDER}/report.html`, REPORT_FRAME],
    [`${FOLDER}/report.css`, STYLE],
    [`${FOLDER}/report.js`, report!],
    [`${FOLDER}/types.js`, `globalThis.TYPEKV_TYPES = ${JSON.stringify({ program: types })};\n`],
  ]);
}
