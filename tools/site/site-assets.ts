import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { FRAME_STYLE, HEAD_SCRIPT } from '#harness/look/frame';
import { decodeText } from '#kit/decode-text';

/** Our own assets, from `assets/`. */
const OWN_ASSETS = ['style.css', 'text.css', 'first-page.css', 'site.js', 'reading.js'];

/** The styles and scripts that every page loads, by their paths in the site. */
export function siteAssets(): Map<string, string> {
  const own = OWN_ASSETS.map(
    (name) => [`assets/${name}`, decodeText(readFileSync(join(__dirname, 'assets', name)))] as const,
  );
  return new Map([...own, ['assets/look.css', FRAME_STYLE], ['assets/look.js', HEAD_SCRIPT], ...miniSearch()]);
}

/** The search library as a plain script, with its licence. */
function miniSearch(): (readonly [string, string])[] {
  const home = join(dirname(require.resolve('minisearch')), '..', '..');
  const script = decodeText(readFileSync(join(home, 'dist', 'umd', 'index.js'))).replace(
    /\n\/\/# sourceMappingURL=.*\s*$/,
    '\n',
  );
  return [
    ['assets/minisearch.js', script],
    ['assets/minisearch.LICENSE.txt', decodeText(readFileSync(join(home, 'LICENSE.txt')))],
  ];
}
