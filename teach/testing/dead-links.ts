/** The link checker for all pages that TypeKV writes. It reads only files, and never follows an external address. */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

export interface Link {
  /** The page that has the link, as a path in the checked folder. */
  readonly page: string;
  readonly address: string;
}

export interface DeadLinkOptions {
  /** Links that a script makes, such as the results of a search. Default: none. */
  readonly scripted?: readonly Link[];
  /** For each page whose script reads the fragment of its address: whether it understands a fragment. */
  readonly routes?: Readonly<Record<string, (fragment: string) => boolean>>;
}

/** Each `href` and `src` in the pages of a folder, including the external ones. */
export function linksIn(folder: string): Link[] {
  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.html'));
  return pages.flatMap((page) => attributesIn(join(folder, page), 'href|src').map((address) => ({ page, address })));
}

/** Describes each local link that leads out of the folder, to no file, or to an anchor that its page lacks. */
export function deadLinks(folder: string, { scripted = [], routes = {} }: DeadLinkOptions = {}): string[] {
  const root = pathToFileURL(join(folder, '/')).href;
  const anchors = new Map<string, ReadonlySet<string>>();
  const leadsSomewhere = ({ page, address }: Link): boolean => {
    if (/^[a-z]+:/i.test(address)) return !address.startsWith('file:');
    const url = new URL(address, pathToFileURL(join(folder, page)));
    if (!url.href.startsWith(root)) return false;
    const file = fileURLToPath(url);
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return false;
    const fragment = decodeURIComponent(url.hash.slice(1));
    if (fragment === '') return true;
    const ids = anchors.get(file) ?? new Set(attributesIn(file, 'id'));
    anchors.set(file, ids);
    return ids.has(fragment) || routes[url.href.slice(root.length).split('#')[0]!]?.(fragment) === true;
  };
  const dead = [...linksIn(folder), ...scripted].filter((link) => !leadsSomewhere(link));
  return dead.map(({ page, address }) => `${page}: ${address}`);
}

/** @param names a pattern for the names of the attributes */
function attributesIn(file: string, names: string): string[] {
  // The text of a script can look like markup. All other text has its angle brackets escaped.
  const markup = readFileSync(file, 'utf8').replaceAll(/(<script\b[^>]*>).*?<\/script>/gs, '$1');
  const tags = markup.match(/<[a-z][^<>]*>/g) ?? [];
  const attribute = new RegExp(`\\s(?:${names})="([^"]*)"`, 'g');
  return tags.flatMap((tag) => Array.from(tag.matchAll(attribute), ([, value]) => value!.replaceAll('&amp;', '&')));
}
