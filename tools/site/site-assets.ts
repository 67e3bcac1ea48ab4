import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { withLicences } from '#grader/output/licence-notices';
import { FRAME_STYLE, HEAD_SCRIPT } from '#harness/theme/frame';

/** Our own assets, from `assets/`. */
const OWN_ASSETS = ['style.css', 'text.css', 'first-page.css', 'site.js', 'search.js', 'reading.js'];

/** The styles and scripts that every page loads, by their paths in the site. */
export function siteAssets(): Map<string, string> {
  const own = OWN_ASSETS.map(
    (name) => [`assets/${name}`, readFileSync(join(__dirname, 'assets', name), 'utf8')] as const,
  );
  return new Map([
    ...own,
    ['assets/look.css', FRAME_STYLE],
    ['assets/look.js', HEAD_SCRIPT],
    ['assets/minisearch.js', miniSearch()],
  ]);
}

/** The search library as a plain script. */
function miniSearch(): string {
  const file = join(dirname(require.resolve('minisearch')), '..', 'umd', 'index.js');
  return withLicences(readFileSync(file, 'utf8').replace(/\n\/\/# sourceMappingURL=.*\s*$/, '\n'), [file]);
}
