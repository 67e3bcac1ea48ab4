/** Renders the Markdown of an own lab, and finds its broken links and images. */
import type { LabPage } from '#cli/docs/lab-pages';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { newMarkdown } from '#grader/next/markdown';
import { type Section, newAnchor, sectionsOf } from '#grader/next/outline';
import { escapeMarkup } from '#harness/report/story/html/escape';
import type { Markdown, Token } from '#teach/markdown/markdown-types';
import { addSiteLook } from '#teach/markdown/site-look';
import { testsTable } from '#teach/markdown/tests-table';

import { type LinkedLab, type Target, imageTarget, linkTarget } from './addresses';
import { RawHtml } from './raw-html';

export interface LineProblem {
  /** Counted from 1. */
  readonly line: number;
  readonly message: string;
}

export interface RenderedPage {
  readonly page: LabPage;
  readonly problems: readonly LineProblem[];
  readonly warnings: readonly LineProblem[];
}

/** The limit for the HTML of a page. An embedded image takes a third more than its file. */
const PAGE_MIB_MAX = 8;

const TESTS_HEADING = 'The graded tests';

/** @param tests those for the table at the end of the page */
export function renderPage(from: LinkedLab, tests: readonly GradedTest[]): RenderedPage {
  return new LabPageRenderer(from).render(tests);
}

function labMarkdown(): Markdown {
  const markdown = newMarkdown();
  addSiteLook(markdown);
  return markdown;
}

class LabPageRenderer {
  private readonly markdown = labMarkdown();
  private readonly problems: LineProblem[] = [];
  private readonly warnings: LineProblem[] = [];
  private readonly stubs: Record<string, string> = {};
  private readonly headings: { level: number; text: string; anchor: string; words: string }[] = [];
  private readonly html = new RawHtml({
    link: (address, line) => this.link(address, line),
    image: (address, line) => this.image(address, line),
    report: (line, message) => this.problems.push({ line, message }),
    decode: (value) => this.markdown.utils.unescapeAll(value),
  });

  constructor(private readonly from: LinkedLab) {}

  render(tests: readonly GradedTest[]): RenderedPage {
    const { markdown, headings, problems, warnings, stubs } = this;
    const { name, title, page } = this.from.lab;
    const tokens = markdown.parse(page, {});
    this.prepare(tokens);
    const anchor = newAnchor(TESTS_HEADING, headings);
    headings.push({ level: 2, text: TESTS_HEADING, anchor, words: tests.map((test) => test.title).join(' ') });
    const heading = `<h2 id="${anchor}">${headingLink(anchor)}${TESTS_HEADING}</a></h2>\n`;
    const body =
      markdown.renderer.render(tokens, markdown.options, {}) +
      heading +
      testsTable(name, tests, { top: headings[0]!.anchor });
    if (Buffer.byteLength(body) > PAGE_MIB_MAX * 2 ** 20)
      problems.push({ line: 1, message: `with its images, the page is larger than ${PAGE_MIB_MAX} MiB. Use fewer.` });
    problems.sort((a, b) => a.line - b.line);
    return { page: { name, title, body, headings, stubs }, problems, warnings };
  }

  private prepare(tokens: readonly Token[]): void {
    const outline = sectionsOf(this.from.lab.page);
    let line = 1;
    for (const [i, token] of tokens.entries()) {
      if (token.map !== null) line = token.map[0] + 1;
      if (token.type === 'html_block') token.content = this.html.clean(token.content, line);
      if (token.type === 'fence') this.addWords(token.content);
      if (token.type !== 'inline') continue;
      const isHeading = tokens[i - 1]?.type === 'heading_open';
      this.prepareInline(token.children!, line, !isHeading);
      if (isHeading) this.addHeading(tokens[i - 1]!, token, outline);
    }
    this.html.reportUnclosed();
  }

  /** The anchor is that of the outline, because failures link to it. */
  private addHeading(open: Token, inline: Token, outline: readonly Section[]): void {
    const { text, anchor } = outline[this.headings.length]!;
    open.attrSet('id', anchor);
    this.headings.push({ level: Number(open.tag.slice(1)), text, anchor, words: '' });
    // The heading links to itself, unless it contains a link.
    if (inline.children!.some(({ type, content }) => type === 'link_open' || content.startsWith('<a '))) return;
    const html = this.markdown.renderer.renderInline(inline.children!, this.markdown.options, {});
    Object.assign(inline, { type: 'html_inline', content: `${headingLink(anchor)}${html}</a>` });
  }

  private prepareInline(children: readonly Token[], firstLine: number, isSearched: boolean): void {
    let line = firstLine;
    for (const [i, token] of children.entries()) {
      const { type, content } = token;
      if (type === 'html_inline') token.content = this.html.clean(content, line);
      if (type === 'image') token.attrSet('src', this.image(String(token.attrGet('src')), line) ?? '');
      if (type === 'link_open') {
        const address = this.link(String(token.attrGet('href')), line);
        if (address !== undefined) token.attrSet('href', address);
        else token.hidden = children.slice(i).find((each) => each.type === 'link_close')!.hidden = true;
      }
      if (isSearched && (type === 'text' || type === 'code_inline')) this.addWords(content);
      line += type === 'softbreak' || type === 'hardbreak' ? 1 : content.split('\n').length - 1;
    }
  }

  /** Hints and answers are left out, so that no result of the search reveals one. */
  private addWords(text: string): void {
    const heading = this.headings.at(-1);
    if (heading === undefined || this.html.isInDetails) return;
    heading.words = `${heading.words} ${text}`.replace(/\s+/g, ' ').trim();
  }

  private link(address: string, line: number): string | undefined {
    return this.use(linkTarget(address, this.from), `the link to '${this.shown(address)}' is broken`, line);
  }

  private image(address: string, line: number): string | undefined {
    return this.use(imageTarget(address, this.from.source), `the image '${this.shown(address)}' cannot be used`, line);
  }

  private shown(address: string): string {
    return this.markdown.normalizeLinkText(address);
  }

  private use(target: Target, subject: string, line: number): string | undefined {
    if ('problem' in target) return void this.problems.push({ line, message: `${subject}: ${target.problem}.` });
    if (target.warning !== undefined)
      this.warnings.push({ line, message: `${subject}: ${target.warning}. It leads to the top instead.` });
    const { name, stubs } = this.from.lab;
    if (target.stub !== undefined) this.stubs[`labs/${name}/${target.stub}`] = stubs[target.stub]!;
    return target.address;
  }
}

function headingLink(anchor: string): string {
  return `<a class="header-anchor" href="#${escapeMarkup(anchor)}">`;
}
