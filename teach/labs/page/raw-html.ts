/** The HTML that the page of a lab may contain. As on a Git host, only harmless tags and attributes have an effect. */
import { HTML_MARKUP, HTML_TAGS } from '#grader/next/markdown';
import { escapeMarkup } from '#harness/report/story/html/escape';

const ATTRIBUTES = new Set(['align', 'alt', 'colspan', 'height', 'open', 'rowspan', 'start', 'title', 'width']);

/** Without its partner, one of these tags would swallow the rest of the page, or end the site's frame. */
const PAIRED = new Set(['details', 'div', 'table']);

const ATTRIBUTE = /([^\s=/]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+)))?/g;

export interface HtmlContext {
  /** Each returns the address to use; `undefined` if there is none. */
  link(address: string, line: number): string | undefined;
  image(address: string, line: number): string | undefined;
  report(line: number, message: string): void;
  /** Decodes the entities in the value of an attribute. */
  decode(value: string): string;
}

/** Cleans the pieces of HTML of one page, in their order. */
export class RawHtml {
  private readonly open: { readonly name: string; readonly line: number }[] = [];

  constructor(private readonly context: HtmlContext) {}

  /** Whether the pieces so far end inside a `<details>` block. */
  get isInDetails(): boolean {
    return this.open.some(({ name }) => name === 'details');
  }

  /** Writes each allowed tag again, and leaves out comments. Any other tag becomes text, as in `Promise<void>`. */
  clean(html: string, firstLine: number): string {
    return html.replace(
      HTML_MARKUP,
      (markup, slash: string, tag: string | undefined, attributes: string, at: number) => {
        if (markup.startsWith('<!--')) return '';
        const name = tag?.toLowerCase() ?? '';
        if (!HTML_TAGS.has(name)) return escapeMarkup(markup);
        const line = firstLine + html.slice(0, at).split('\n').length - 1;
        if (PAIRED.has(name)) this.pair(name, slash === '', line);
        return slash === '' ? `<${name}${this.attributes(name, attributes, line)}>` : `</${name}>`;
      },
    );
  }

  /** Call it at the end of the page. */
  reportUnclosed(): void {
    for (const { name, line } of this.open) this.context.report(line, `<${name}> is never closed. Add </${name}>.`);
  }

  private pair(name: string, isOpening: boolean, line: number): void {
    const at = this.open.findLastIndex((each) => each.name === name);
    if (isOpening) this.open.push({ name, line });
    else if (at >= 0) this.open.splice(at, 1);
    else this.context.report(line, `</${name}> closes nothing. Remove it, or add <${name}> before it.`);
  }

  private attributes(tag: string, text: string, line: number): string {
    const given = new Map<string, string>();
    for (const [, name, double, single, bare] of text.matchAll(ATTRIBUTE))
      given.set(name!.toLowerCase(), this.context.decode(double ?? single ?? bare ?? ''));
    const kept: [string, string | undefined][] = [...given].filter(([name]) => ATTRIBUTES.has(name));
    if (tag === 'details') kept.push(['class', given.get('class') === 'answer' ? 'hint answer' : 'hint']);
    if (tag === 'a' && given.has('href')) kept.push(['href', this.context.link(given.get('href')!, line)]);
    if (tag === 'img') kept.push(['src', this.context.image(given.get('src') ?? '', line)]);
    return kept.map(([name, value]) => (value === undefined ? '' : ` ${name}="${escapeMarkup(value)}"`)).join('');
  }
}
