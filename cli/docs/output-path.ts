import { posix } from 'node:path';

/**
 * The path of a document's page in the site: `docs/lab1.md` gives `lab1.html`, `CONTRIBUTING.md` gives
 * `contributing.html`.
 */
export function outputPath(file: string): string {
  const page = file.startsWith('docs/') ? file.slice('docs/'.length) : file.toLowerCase();
  return page.replace(/\.md$/, '.html');
}

/** The path of a source file's page: `kit/engine.ts` gives `source/kit/engine.ts.html`. */
export function sourcePath(file: string): string {
  return `source/${file}.html`;
}

/** The inverse of `sourcePath`. */
export function fileOfSourcePage(page: string): string {
  return page.slice('source/'.length, -'.html'.length);
}

/** Every page links to a hundred others in its menu, and most pages share a folder. */
const addresses = new Map<string, string>();

/** The address of one page, relative to another. It works without a server. */
export function relativeAddress(from: string, to: string): string {
  const folder = posix.dirname(from);
  const key = `${folder}\n${to}`;
  if (!addresses.has(key)) addresses.set(key, posix.relative(folder, to));
  return addresses.get(key)!;
}
