import { escapeMarkup } from '#harness/report/story/html/escape';
import { topBar } from '#harness/theme/frame';
import { FAVICON } from '#harness/theme/logo';
import { PARTS, lessonFiles } from '#kit/parts';

import { outputPath, relativeAddress } from './output-path';

/** The site path of the script that runs a page's figures. */
export const FIGURES_SCRIPT = 'assets/figures.js';

/** The site path of the groups of the sidebar, as JSON. */
export const SIDEBAR_FILE = 'assets/sidebar.json';

export interface Heading {
  readonly level: number;
  readonly text: string;
  readonly anchor: string;
}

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
  const { page, title, sidebar } = parts;
  if (page === 'index.html') return firstPage(parts);
  const content = `<div class="columns${parts.wide === true ? ' wide' : ''}">
${pagesMenu(sidebar, page)}
${contents(parts)}
<main id="mainContent">
${article(parts)}
${neighbours(parts)}
</main>
</div>`;
  return pageShell({ page, title, sidebar, content });
}

/** The first page. What precedes its first section fills the first screen, and the menu stays closed. */
function firstPage(parts: PageParts): string {
  const { page, title, body, sidebar } = parts;
  const [opening, ...sections] = body.split(/(?=<h2 )/);
  const content = `<div class="first-page">
${pagesMenu(sidebar, page)}
<main id="mainContent">
<div class="opening">
${opening}</div>
${sections.map((section) => `<section>\n${section}</section>\n`).join('')}\
</main>
</div>`;
  return pageShell({ page, title, sidebar, content, styles: ['assets/first-page.css'] });
}

export interface ShellParts extends Pick<PageParts, 'page' | 'title' | 'sidebar'> {
  /** Everything below the top bar. */
  readonly content: string;
  /** More elements for the head. They come before the scripts. */
  readonly head?: string;
  /** More style sheets, by their paths in the site. They override the common ones. */
  readonly styles?: readonly string[];
}

/** What all pages have: the top bar with the search. Its ids have capitals, so that no heading's anchor equals one. */
export function pageShell({ page, title, sidebar, content, head = '', styles = [] }: ShellParts): string {
  const to = (target: string): string => escapeMarkup(relativeAddress(page, target));
  const ofFigures = hasFigure(content) ? ['assets/figures.css'] : [];
  const sheets = ['assets/look.css', 'assets/style.css', 'assets/text.css', ...ofFigures, ...styles];
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
${head}<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeMarkup(title === 'TypeKV' ? title : `${title} · TypeKV`)}</title>
${FAVICON}
${sheets.map((path) => `<link rel="stylesheet" href="${to(path)}">`).join('\n')}
<script src="${to('assets/look.js')}"></script>
</head>
<body data-root="${to('.') || '.'}">
<a class="skip" href="#mainContent">Skip to the content</a>
${topBar({ home: to('index.html'), content: `${mainLinks(sidebar, page)}\n${CONTROLS}` })}
${content}
<script src="${to('assets/site.js')}"></script>
<script src="${to('assets/reading.js')}"></script>
${hasFigure(content) ? `<script src="${to(FIGURES_SCRIPT)}"></script>\n` : ''}</body>
</html>
`;
}

/** Whether a page needs the style sheet and the script of figures. */
export function hasFigure(body: string): boolean {
  return body.includes('<div class="story">');
}

/** They need `assets/site.js`, which shows them. */
const CONTROLS = `<button type="button" class="menu" aria-expanded="false" aria-controls="allPages" hidden>\
All pages</button>
<div class="search" role="search" hidden>
<input type="search" id="searchField" placeholder="Search" title="Press / to search" aria-label="Search the pages" \
autocomplete="off" spellcheck="false" \
role="combobox" aria-expanded="false" aria-controls="searchResults" aria-autocomplete="list">
<div id="searchResults" role="listbox" aria-label="Results" hidden></div>
</div>`;

const MAIN_LINKS: readonly PageLink[] = [
  { page: 'course.html', title: 'Lessons' },
  { page: 'playground.html', title: 'Playground' },
  { page: 'cluster.html', title: 'Run a cluster' },
];

/** The links of the top bar, as far as the site has their pages. */
function mainLinks(sidebar: readonly SidebarGroup[], page: string): string {
  return MAIN_LINKS.filter((link) => groupOf(sidebar, link.page) !== undefined)
    .map((link) => anchorTo(link, page, ` class="link"${link.page === page ? ' aria-current="page"' : ''}`))
    .join('\n');
}

function groupOf(sidebar: readonly SidebarGroup[], page: string): SidebarGroup | undefined {
  return sidebar.find(({ links }) => links.some((link) => link.page === page));
}

/** The text of a page. Above its title is a small line: the part's name in a lesson, and otherwise the page's group. */
function article(parts: PageParts): string {
  const { page, body } = parts;
  if (lessonFiles(PARTS).map(outputPath).includes(page)) {
    const text = body.replace(/(<h1 .*?>)(\w+): /, '$1<span class="kicker">$2<span>: </span></span>');
    return `<article>\n${text}</article>`;
  }
  return `${kicker(parts)}<article${page.startsWith('cheatsheets/') ? ' class="sheet"' : ''}>\n${body}</article>`;
}

function kicker({ sidebar, page }: PageParts): string {
  const group = groupOf(sidebar, page);
  return group === undefined ? '' : `<p class="kicker">${escapeMarkup(group.title)}</p>\n`;
}

/** Links to all pages. Only the group of the current page is open. */
export function pagesMenu(sidebar: readonly SidebarGroup[], page: string): string {
  const groups = sidebar.map((group) => sidebarGroup(group, page));
  return `<nav id="allPages" aria-label="Pages">\n${groups.join('\n')}\n</nav>`;
}

/** A rendered page with other groups in its list of all pages. */
export function withPagesMenu(html: string, sidebar: readonly SidebarGroup[], page: string): string {
  return html.replace(/<nav id="allPages"[^]*?<\/nav>/, () => pagesMenu(sidebar, page));
}

function sidebarGroup({ title, links }: SidebarGroup, page: string): string {
  const items = links.map(
    (link) => `<li>${anchorTo(link, page, link.page === page ? ' aria-current="page"' : '')}</li>`,
  );
  const open = links.some((link) => link.page === page) ? ' open' : '';
  return `<details${open}><summary>${escapeMarkup(title)}</summary>\n<ul>\n${items.join('\n')}\n</ul></details>`;
}

function anchorTo({ page: target, title }: PageLink, page: string, attributes = ''): string {
  return `<a href="${escapeMarkup(relativeAddress(page, target))}"${attributes}>${escapeMarkup(title)}</a>`;
}

function neighbours({ previous, next, page }: PageParts): string {
  if (previous === undefined && next === undefined) return '';
  const before = previous === undefined ? '' : anchorTo(previous, page, ' rel="prev"');
  const after = next === undefined ? '' : anchorTo(next, page, ' rel="next"');
  return `<nav class="neighbours" aria-label="Previous and next page">${before}${after}</nav>`;
}

/**
 * Links to the sections, each with its subsections. Empty if there are fewer than two. `assets/reading.js` marks the
 * reader's place in them.
 */
function contents({ title, headings }: PageParts): string {
  const shown = headings.filter(({ level }) => level === 2 || level === 3);
  if (shown.length < 2) return '';
  const link = ({ anchor, text }: Heading): string => `<a href="#${escapeMarkup(anchor)}">${escapeMarkup(text)}</a>`;
  const starts = shown.flatMap(({ level }, i) => (level === 2 || i === 0 ? [i] : []));
  const items = starts.map((start, i) => {
    const below = shown.slice(start + 1, starts[i + 1]).map((heading) => `<li>${link(heading)}</li>`);
    return `<li>${link(shown[start]!)}${below.length === 0 ? '' : `<ul>${below.join('\n')}</ul>`}</li>`;
  });
  return `<nav class="contents" aria-label="On this page"><p>On this page</p>
<button type="button" aria-expanded="false"><span>${escapeMarkup(title)}</span></button><ul>
${items.join('\n')}
</ul></nav>`;
}
