import type { NavigationGroup } from '#cli/docs/navigation';
import { outputPath } from '#cli/docs/output-path';
import type { PageLink, SidebarGroup } from '#cli/docs/page-template';

import type { Document } from './document';

/** The page of `docs/playground.md`. A site with a playground has the playground at this path instead. */
export const PLAYGROUND_PAGE = 'playground.html';

/** The same page at a path that the playground does not take, so that the search can lead to its sections. */
export const PLAYGROUND_MANUAL = 'playground-manual.html';

/** The links to all pages. */
export function sidebarOf(
  published: readonly Document[],
  navigation: readonly NavigationGroup[],
): readonly SidebarGroup[] {
  return navigation.map(({ title, files }) => ({
    title,
    links: published.filter(({ file }) => files.includes(file)).map(linkTo),
  }));
}

export function linkTo({ file, title }: Document): PageLink {
  return { page: outputPath(file), title };
}
