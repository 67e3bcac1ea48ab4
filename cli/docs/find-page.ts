import { UsageError } from '#grader/usage-error';
import { partsNamed } from '#kit/parts';

import { DOCUMENTS } from './navigation';
import { outputPath } from './output-path';

/**
 * The address of a page in the site: `lab1.html#durability`.
 *
 * @param name as a message or a person writes it: `lab1#durability`, `docs/lab1.md#durability`, or a part or lab such
 *   as `lab2aa`
 * @param pages the paths of the files of the site
 * @param labs the names of the own labs that have a page
 * @throws UsageError if there is no such page
 */
export function findPage(name: string, pages: readonly string[], labs: readonly string[] = []): string {
  const [file = '', anchor] = name.split('#');
  const page = pageNamed(name);
  if (pages.includes(page)) return anchor === undefined ? page : `${page}#${encodeURIComponent(anchor)}`;
  const known = DOCUMENTS.map(outputPath).filter((path) => pages.includes(path) && !path.includes('/'));
  const names = [...labs, ...known.map((path) => path.replace(/\.html$/, ''))];
  throw new UsageError(`Unknown page '${file}'. Available pages: ${names.join(', ')}.`);
}

/** The path that the page with this name has in the site, if it exists. */
export function pageNamed(name: string): string {
  const [file = ''] = name.split('#');
  const plain = file.replaceAll('\\', '/').replace(/^(?:.*\/)?docs\/|\.(?:md|html)$/g, '');
  const [part] = partsNamed(plain) ?? [];
  if (part === undefined) return `${plain}.html`;
  // A lab or a folder begins with the page that is named after the folder.
  return `${part.name === plain ? part.page : part.folder}.html`;
}
