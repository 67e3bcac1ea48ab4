/** Extracts the tasks that the playground shows beside its editor from the pages of the parts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Task, Tasks } from '#browser/playground/page/tasks/task';
import { below, sourcesIn } from '#cli/debug/solution-files';
import { outputPath } from '#cli/docs/output-path';
import type { Heading } from '#cli/docs/page-template';
import type { Stubs } from '#cli/pack/stub-texts';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { isTaskHeading } from '#grader/next/outline';
import { taskOf } from '#grader/next/task-order';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS, type Part } from '#kit/parts';
import type { Document } from '#tools/site/document';
import type { Token } from '#teach/markdown/markdown-types';
import type { Library } from '#tools/site/read-documents';

type Pages = Pick<Library, 'markdown' | 'published' | 'generators'>;

/** A heading of a page, with the tokens below it, including those of its subsections. */
interface Section extends Heading {
  readonly tokens: readonly Token[];
}

/** A function of `labs/` that throws `NotImplemented`. */
interface Stub {
  readonly path: string;
  /** The argument of `NotImplemented`: `lab1: StandaloneStorage.write`. */
  readonly text: string;
}

/** The files of this checkout's `labs/`. They may have the user's work, so a site for others must not use them. */
export function filesInLabs(): Stubs {
  return new Map(Object.entries(below('labs', sourcesIn(join(PROJECT_ROOT, 'labs')))));
}

/** The script that gives the tasks to the playground, and its path in the site. */
export function tasksScript(pages: Pages, stubFiles: Stubs): readonly [path: string, text: string] {
  return ['assets/playground/tasks.js', `globalThis.TYPEKV_TASKS = ${JSON.stringify(taskList(pages, stubFiles))};\n`];
}

export function taskList(pages: Pages, files: Stubs): Tasks {
  const stubs = [...files].flatMap(([path, source]) =>
    [...source.matchAll(/NotImplemented\('([^']*)'\)/g)].map(([, text]) => ({
      path: path.replace(/^labs\//, ''),
      text: text!,
    })),
  );
  const [firstSteps, ...manual] = sectionsOf(documentOf(pages, 'playground'))
    .filter(({ level }) => level === 2)
    .map((section) => ({ title: section.text, html: render(section, pages) }));
  return {
    byPart: Object.fromEntries(PARTS.map((part) => [part.name, tasksOf(part, pages, stubs)])),
    sections: Object.fromEntries(PARTS.map((part) => [part.name, mainSections(documentOf(pages, part.page))])),
    firstSteps: firstSteps!,
    manual,
  };
}

function documentOf({ published }: Pages, page: string): Document {
  return published.find(({ file }) => file === `docs/${page}.md`)!;
}

function sectionsOf({ tokens, headings }: Document): readonly Section[] {
  const starts = tokens.flatMap(({ type }, i) => (type === 'heading_open' ? [i] : []));
  // A heading has three tokens: its start, its text and its end.
  return headings.map((heading, i) => {
    const next = headings.findIndex(({ level }, at) => at > i && level <= heading.level);
    return { ...heading, tokens: tokens.slice(starts[i]! + 3, starts[next]) };
  });
}

function mainSections({ file, headings }: Document): Tasks['sections'][string] {
  return headings
    .filter(({ level }) => level === 2)
    .map(({ text, anchor }) => ({ title: text, address: `${outputPath(file)}#${anchor}` }));
}

function tasksOf(part: Part, pages: Pages, allStubs: readonly Stub[]): readonly Task[] {
  const document = documentOf(pages, part.page);
  const page = readFileSync(join(PROJECT_ROOT, document.file), 'utf8');
  const stubs = allStubs.filter(({ path }) => path.startsWith(`${part.folder}/`));
  const testsOf = ({ name }: Part): readonly (Pick<GradedTest, 'id' | 'title' | 'kind'> & { task: number })[] =>
    pages
      .generators('catalogue-tables')
      .listTests(name)
      .map(({ id, title, kind }, _, all) => ({ id, title, kind, task: taskOf(page, id, all) }));
  const tests = testsOf(part).filter(({ kind }) => kind === 'simulated');
  const tasks = sectionsOf(document)
    .filter(isTaskHeading)
    .map((section, position) => ({
      number: Number(/\d+/.exec(section.text)![0]),
      title: section.text,
      address: `${outputPath(document.file)}#${section.anchor}`,
      html: render(section, pages),
      tests: tests.filter(({ task }) => task === position).map(({ id, title }) => ({ id, title })),
      ...codeOf(section, stubs),
    }));
  // Parts may share a page. The tasks of a part then end with its last test, where those of the next part begin.
  const endOf = (each: Part): number => Math.max(...testsOf(each).map(({ task }) => task)) + 1;
  const sharing = PARTS.filter((each) => each.page === part.page);
  const before = sharing[sharing.indexOf(part) - 1];
  return tasks.slice(before === undefined ? 0 : endOf(before), part === sharing.at(-1) ? undefined : endOf(part));
}

/**
 * The file in which a task begins, and the stubs that it names as inline code before its first subsection, by their
 * function or their class. A task that names only a file asks for all of it.
 */
function codeOf({ tokens }: Section, stubs: readonly Stub[]): Pick<Task, 'path' | 'stubs'> {
  const end = tokens.findIndex(({ type }) => type === 'heading_open');
  const inline = tokens.slice(0, end < 0 ? undefined : end).flatMap(({ children }) => children ?? []);
  const names = inline.filter(({ type }) => type === 'code_inline').map(({ content }) => content);
  if (inline.some(({ content }) => /\bthe constructor\b/i.test(content))) names.push('constructor');
  const named = names.flatMap((name) => stubs.filter(({ text }) => text.split(/[ .]/).includes(name)));
  const inFiles = names.flatMap((name) => stubs.filter(({ path }) => path.endsWith(`/${name}`)));
  const texts = (named.length > 0 ? named : inFiles).map(({ text }) => text);
  return { path: (inFiles[0] ?? named[0])?.path, stubs: [...new Set(texts)] };
}

/** A figure needs more room than a task has, and the scripts of its page. So the task only links to it. */
function render({ tokens, anchor }: Section, { markdown }: Pages): string {
  const shown = tokens.map((token, i) => {
    if (token.type !== 'container_simulation_open') return token;
    const heading = tokens.slice(0, i).findLast(({ type }) => type === 'heading_open');
    const link = `<a href="#${String(heading?.attrGet('id') ?? anchor)}">Open the figure in the lesson</a>`;
    return { ...token, type: 'html_block', content: `<p class="elsewhere">${link}</p>\n` } as Token;
  });
  return markdown.renderer.render(shown, markdown.options, {});
}
