import { readFileSync } from 'node:fs';
import { extname, join } from 'node:path';

import type { PageEdition } from '#cli/docs/edition-page';
import { outputPath, sourcePath } from '#cli/docs/output-path';
import { pageTemplate, type SidebarGroup } from '#cli/docs/page-template';
import { OWN_FILE } from '#cli/docs/project-site';
import type { Stubs } from '#cli/pack/stub-texts';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { decodeText } from '#kit/decode-text';
import { PARTS } from '#kit/parts';
import type { Markdown } from '#teach/markdown/markdown-types';

import type { Document } from './document';
import { LANGUAGES } from './markdown';
import type { Library } from './read-documents';
import { PLAYGROUND_MANUAL, PLAYGROUND_PAGE, linkTo } from './sidebar';

/** The function that renders each page, by the page's path in the site. */
export function pageRenderers(
  library: Library,
  sidebar: readonly SidebarGroup[],
  root: string,
  edition: PageEdition,
  stubs: Stubs | undefined,
): Map<string, () => string> {
  const { markdown, published, sources } = library;
  const links = published.map(linkTo);
  const hasPlayground = sidebar.some((group) => group.links.some(({ page }) => page === PLAYGROUND_PAGE));
  const renderDocument = (document: Document, i: number): string => {
    const html = markdown.renderer.render(document.tokens, markdown.options, {});
    const { title, headings } = document;
    const page = outputPath(document.file);
    const body = hasPlayground ? withPlaygroundLink(html, page) : html;
    return pageTemplate({ page, title, body, headings, sidebar, previous: links[i - 1], next: links[i + 1] });
  };
  const readSource = (file: string): string => stubs?.get(file) ?? decodeText(readFileSync(join(root, file)));
  const renderSource = (file: string): string => {
    // In a student's project, the files of labs/ are the student's own. Leave a placeholder, which `npx typekv docs`
    // fills in when it runs in that project.
    const isOwn = stubs === undefined && edition.kind === 'students' && file.startsWith('labs/');
    const code = isOwn ? OWN_FILE : highlighted(markdown, file, readSource(file));
    const body = `<h1><code>${escapeMarkup(file)}</code></h1>\n${code}`;
    return pageTemplate({ page: sourcePath(file), title: file, body, headings: [], sidebar, wide: true });
  };
  const pages = new Map([
    ...published.map((document, i) => [outputPath(document.file), () => renderDocument(document, i)] as const),
    ...sources.map((file) => [sourcePath(file), () => renderSource(file)] as const),
  ]);
  if (pages.has(PLAYGROUND_PAGE)) pages.set(PLAYGROUND_MANUAL, pages.get(PLAYGROUND_PAGE)!);
  return pages;
}

/** The page of a part links to the playground, where its tasks begin. */
function withPlaygroundLink(body: string, page: string): string {
  const part = PARTS.find((each) => `${each.page}.html` === page);
  if (part === undefined) return body;
  const href = `${PLAYGROUND_PAGE}#${part.name}`;
  const link = `<p><a class="in-browser" href="${href}">Write this part in the browser</a></p>`;
  return body.replace(/<h2 id="task-1-.*\n/, (heading) => `${heading}${link}\n`);
}

/**
 * A source file as highlighted HTML. Each linked source file gets a page, so that links work without the repository.
 */
function highlighted(markdown: Markdown, file: string, text: string): string {
  const language = extname(file).slice(1);
  const known = (LANGUAGES as readonly string[]).includes(language) ? language : 'text';
  const fence = '`'.repeat(10);
  return markdown.render(`${fence}${known}\n${text.trimEnd()}\n${fence}\n`);
}
