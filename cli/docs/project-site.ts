/**
 * Builds the documentation site for a student's project. It uses the prerendered pages of the npm package, and inserts
 * the student's own files into the pages that show `labs/`. It also completes the playground.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { thisEdition } from '#grader/edition';
import { escapeMarkup } from '#harness/story/html/escape';
import { decodeText } from '#kit/decode-text';

import { fileOfSourcePage } from './output-path';
import { withPlaygroundData } from './playground-data';
import { filesOfSite } from './write-site';

/** In a prerendered page of the package, this placeholder marks where the student's file is inserted. */
export const OWN_FILE = '<!-- the file in your project -->';

/**
 * @param rendered the folder of the package's site
 * @returns the files of the site, by their paths in it
 */
export function projectSite(rendered: string, project: string): Promise<ReadonlyMap<string, string>> {
  const files = filesOfSite(rendered).map((path) => {
    const text = decodeText(readFileSync(join(rendered, path)));
    return [path, text.replace(OWN_FILE, () => ownFile(resolve(project, fileOfSourcePage(path))))] as const;
  });
  return withPlaygroundData(new Map(files), thisEdition().reference);
}

/**
 * Renders the student's file for embedding. A plain link would not work: browsers treat `.ts` as video and download it.
 */
function ownFile(file: string): string {
  const path = `<code>${escapeMarkup(file)}</code>`;
  if (!existsSync(file)) return `<p>Your project has no file ${path}.</p>\n`;
  const editor = escapeMarkup(`vscode://file${pathToFileURL(file).pathname}`);
  return `<p>Your file is ${path}. <a href="${editor}">Open it in VS Code</a>, or in another editor.</p>
<p>This was its text when you last ran <code>npx typekv docs</code>:</p>
<pre tabindex="0"><code>${escapeMarkup(decodeText(readFileSync(file)))}</code></pre>
`;
}
