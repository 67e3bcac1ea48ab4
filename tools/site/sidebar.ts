import type { NavigationGroup } from '#cli/docs/navigation';
import { outputPath } from '#cli/docs/output-path';

import type { Document } from './document';
import type { PageLink, SidebarGroup } from './page-template';

export const PLAYGROUND_PAGE = 'playground.html';

/** The links to all pages. The playground is in the first group. */
export function sidebarOf(
  published: readonly Document[],
  navigation: readonly NavigationGroup[],
  hasPlayground: boolean,
): readonly SidebarGroup[] {
  const groups = navigation.map(({ title, files }) => ({
    title,
    links: published.filter(({ file }) => files.includes(file)).map(linkTo),
  }));
  const [first, ...others] = groups;
  if (!hasPlayground || first === undefined) return groups;
  return [{ ...first, links: [...first.links, { page: PLAYGROUND_PAGE, title: 'Playground' }] }, ...others];
}

export function linkTo({ file, title }: Document): PageLink {
  return { page: outputPath(file), title };
}
