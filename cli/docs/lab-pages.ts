/**
 * Adds the pages of an instructor's own labs to a rendered site. Their Markdown is rendered by `teach/labs/page/`,
 * which students do not have, so an edition contains the result.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { EXTRA_TESTS_FOLDER } from '#grader/catalogue/tests-of-edition';
import { PROJECT_ROOT } from '#grader/root';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { PART_FOLDERS, PARTS, lessonFiles } from '#kit/parts';

import { cheatSheetFile } from './navigation';
import { outputPath, sourcePath } from './output-path';
import { type Heading, SIDEBAR_FILE, type SidebarGroup, pageTemplate, withPagesMenu } from './page-template';

export interface LabPage {
  readonly name: string;
  readonly title: string;
  /** The HTML of the text, with its images. */
  readonly body: string;
  /** `words` is the text of the heading's section, for the search. */
  readonly headings: readonly (Heading & { readonly words: string })[];
  /** The stubs to which the page links, by their paths in a project: `labs/commit/participant.ts`. */
  readonly stubs: Readonly<Record<string, string>>;
}

export interface PackedLabPage extends LabPage {
  /** The students' text for `docs/` of an edition, with links and images that work there. */
  readonly markdown: string;
}

/** The file of an edition that has its `LabPage`s as JSON. */
export const LAB_PAGES_FILE = `${EXTRA_TESTS_FOLDER}/pages.json`;

export function labPagesOfEdition(): readonly LabPage[] {
  const file = join(PROJECT_ROOT, LAB_PAGES_FILE);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as LabPage[]) : [];
}

const SEARCH_INDEX = 'assets/search-index.js';

/**
 * @param site the files by their paths. If it has earlier versions of these labs, they are replaced
 * @param show renders a file of `labs/`. Default: as its stub
 */
export function withLabPages(
  site: ReadonlyMap<string, string>,
  labs: readonly LabPage[],
  show: (path: string, stub: string) => string = (_, stub) => codeBlock(stub),
): ReadonlyMap<string, string> {
  if (labs.length === 0) return site;
  const links = labs.map(({ name, title }) => ({ page: `${name}.html`, title: `${name}: ${title}` }));
  const ours = (JSON.parse(site.get(SIDEBAR_FILE)!) as SidebarGroup[]).filter(isUsed);
  const sidebar = ours.toSpliced(1, 0, { title: 'Labs of your course', links });
  const files = new Map(site);
  for (const [path, text] of site) if (path.endsWith('.html')) files.set(path, withPagesMenu(text, sidebar, path));
  for (const { name, title, body, headings, stubs } of labs) {
    files.set(`${name}.html`, pageTemplate({ page: `${name}.html`, title, body, headings, sidebar }));
    for (const [file, stub] of Object.entries(stubs)) {
      const [page, code] = [sourcePath(file), `<h1><code>${escapeMarkup(file)}</code></h1>\n${show(file, stub)}`];
      files.set(page, pageTemplate({ page, title: file, body: code, headings: [], sidebar, wide: true }));
    }
  }
  // The index of our pages is the first line of its script. `site.js` adds the other sections to it.
  const [index] = site.get(SEARCH_INDEX)!.split('\n', 1);
  const sections = JSON.stringify(labs.flatMap(searchEntries));
  return files.set(SEARCH_INDEX, `${index}\nwindow.TYPEKV_SEARCH.ofLabs = ${sections};\n`);
}

/** A course that has only own labs needs no links to the lessons and cheat sheets of TypeKV's parts. */
function isUsed({ links }: SidebarGroup): boolean {
  const ofParts = [...lessonFiles(PARTS), ...PART_FOLDERS.map(cheatSheetFile)].map(outputPath);
  return !EDITION.hasOnlyOwnLabs || links.some(({ page }) => !ofParts.includes(page));
}

/** In the search, an own lab counts as much as one of our lessons. */
export const LESSON_WEIGHT = 2.2;

/** The beginning of a section, for a result of the search. */
export function searchExcerpt(text: string): string {
  return text.length <= EXCERPT_CHARACTERS ? text : `${text.slice(0, EXCERPT_CHARACTERS)}…`;
}

const EXCERPT_CHARACTERS = 140;

function searchEntries({ name, title, headings }: LabPage): readonly object[] {
  return headings.map(({ anchor, text, words }) => {
    const address = `${name}.html#${anchor}`;
    const found = { address, page: title, section: text, excerpt: searchExcerpt(words) };
    return { id: address, ...found, text: words, weight: LESSON_WEIGHT };
  });
}

export function codeBlock(text: string): string {
  return `<pre tabindex="0"><code>${escapeMarkup(text)}</code></pre>\n`;
}
