import { relativeAddress } from '#cli/docs/output-path';
import { FAVICON } from '#harness/look/logo';
import { escapeMarkup } from '#harness/story/html/escape';

import type { Heading } from './document';
import { figureScript, hasFigure } from './figures';

export interface PageLink {
  /** The path of the page, relative to the site's root. */
  readonly page: string;
  readonly title: string;
}

export interface SidebarGroup {
  readonly title: string;
  readonly links: readonly PageLink[];
}

export interface PageParts {
  /** The path of the page, relative to the site's root. */
  readonly page: string;
  readonly title: string;
  readonly body: string;
  readonly headings: readonly Heading[];
  readonly sidebar: readonly SidebarGroup[];
  readonly previous?: PageLink | undefined;
  readonly next?: PageLink | undefined;
  /** Whether to use the wide layout, for source code with long lines. */
  readonly wide?: boolean;
}

/** A complete page. It uses only files of the site: no server and no other host. */
export function pageTemplate(parts: PageParts): string {
  const { page, title, body, sidebar } = parts;
  if (page === 'index.html') return firstPage(parts);
  const content = `<div class="columns${parts.wide === true ? ' wide' : ''}">
${pagesMenu(sidebar, page)}
<main id="content">
<article${page.startsWith('cheatsheets/') ? ' class="sheet"' : ''}>
${body}</article>
${neighbours(parts)}
</main>
${contents(parts.headings)}
</div>`;
  return pageShell({ page, title, content });
}

/** The first page. What precedes its first section fills the first screen, and the menu stays closed. */
function firstPage(parts: PageParts): string {
  const { page, title, body, sidebar } = parts;
  const [opening, ...sections] = body.split(/(?=<h2 )/);
  const content = `<div class="first-page">
${pagesMenu(sidebar, page)}
<main id="content">
<div class="opening">
${opening}</div>
<article>
${sections.join('')}</article>
</main>
</div>`;
  return pageShell({ page, title, content, styles: ['assets/first-page.css'] });
}

export interface ShellParts extends Pick<PageParts, 'page' | 'title'> {
  /** Everything below the header. */
  readonly content: string;
  /** More elements for the head. They come before the scripts. */
  readonly head?: string;
  /** More style sheets, by their paths in the site. They override the common one. */
  readonly styles?: readonly string[];
}

/** What all pages have: the header with search and theme. */
export function pageShell({ page, title, content, head = '', styles = [] }: ShellParts): string {
  const to = (target: string): string => escapeMarkup(relativeAddress(page, target));
  const sheets = ['assets/look.css', 'assets/style.css', ...styles];
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
${head}<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeMarkup(title === 'TypeKV' ? title : `${title} · TypeKV`)}</title>
${FAVICON}
${sheets.map((path) => `<link rel="stylesheet" href="${to(path)}">`).join('\n')}
<script src="${to('assets/theme.js')}"></script>
</head>
<body data-root="${to('.') || '.'}">
<a class="skip" href="#content">Skip to the content</a>
<header>
<a class="brand" href="${to('index.html')}">TypeKV</a>
<button type="button" class="menu" aria-expanded="false" aria-controls="pages" hidden>Pages</button>
<div class="search" role="search" hidden>
<input type="search" id="search" placeholder="Search  /" aria-label="Search the pages" autocomplete="off" \
spellcheck="false" role="combobox" aria-expanded="false" aria-controls="results" aria-autocomplete="list">
<div id="results" role="listbox" aria-label="Results" hidden></div>
</div>
<button type="button" class="theme" hidden>Theme</button>
</header>
${content}
<script src="${to('assets/site.js')}"></script>
${hasFigure(content) ? figureScript(to) : ''}</body>
</html>
`;
}

/** Links to all pages. */
export function pagesMenu(sidebar: readonly SidebarGroup[], page: string): string {
  return `<nav id="pages" aria-label="Pages">\n${sidebar.map((group) => sidebarGroup(group, page)).join('\n')}\n</nav>`;
}

function sidebarGroup({ title, links }: SidebarGroup, page: string): string {
  const items = links.map(
    (link) => `<li>${anchorTo(link, page, link.page === page ? ' aria-current="page"' : '')}</li>`,
  );
  return `<h2>${escapeMarkup(title)}</h2>\n<ul>\n${items.join('\n')}\n</ul>`;
}

function anchorTo({ page: target, title }: PageLink, page: string, attributes = ''): string {
  return `<a href="${escapeMarkup(relativeAddress(page, target))}"${attributes}>${escapeMarkup(title)}</a>`;
}

function neighbours({ previous, next, page }: PageParts): string {
  if (previous === undefined && next === undefined) return '';
  const before =
    previous === undefined ? '<span></span>' : `<span>Previous<br>${anchorTo(previous, page, ' rel="prev"')}</span>`;
  const after =
    next === undefined ? '<span></span>' : `<span class="next">Next<br>${anchorTo(next, page, ' rel="next"')}</span>`;
  return `<nav class="neighbours" aria-label="Previous and next page">${before}${after}</nav>`;
}

/** Links to the headings of levels 2 and 3. Empty if there are fewer than two. */
function contents(headings: readonly Heading[]): string {
  const shown = headings.filter(({ level }) => level === 2 || level === 3);
  if (shown.length < 2) return '<div></div>';
  const items = shown.map(
    ({ level, anchor, text }) =>
      `<li class="level-${level}"><a href="#${escapeMarkup(anchor)}">${escapeMarkup(text)}</a></li>`,
  );
  return (
    `<nav class="contents" aria-label="On this page">\n<h2>On this page</h2>\n<ul>\n${items.join('\n')}\n` +
    '</ul>\n</nav>'
  );
}
