import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { openInBrowser } from '#cli/debug/open-in-browser';

import { REDIRECT } from './write-site';

/**
 * @param site the folder of the site
 * @param address a URL relative to the site: `lab1.html#durability`
 */
export function pageUrl(site: string, address: string): string {
  return new URL(address, pathToFileURL(resolve(site, 'index.html'))).href;
}

/** Opens the page of `pageUrl` in a browser, if there is one. */
export function openPage(site: string, address: string): void {
  // Windows and macOS drop the `#fragment` when they open a file, so open a page that redirects to the full address.
  const redirect = resolve(site, REDIRECT);
  writeFileSync(redirect, `<!doctype html>\n<meta http-equiv="refresh" content="0; url=${address}">\n`);
  openInBrowser(redirect);
}
