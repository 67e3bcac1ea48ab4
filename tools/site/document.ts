import type { Heading } from '#cli/docs/page-template';
import type { Markdown, Token } from '#teach/markdown/markdown-types';

/** A parsed document. Its page, the links to it and the search index are made from this. */
export interface Document {
  /** The document's path, relative to the project's root. */
  readonly file: string;
  /** The text of its first heading. */
  readonly title: string;
  readonly headings: readonly Heading[];
  readonly tokens: Token[];
}

export function parseDocument(markdown: Markdown, file: string, text: string): Document {
  const tokens = markdown.parse(text, { file });
  const headings = tokens.flatMap((token, i) => (token.type === 'heading_open' ? [headingAt(tokens, i)] : []));
  return { file, title: headings.find(({ level }) => level === 1)?.text ?? file, headings, tokens };
}

function headingAt(tokens: readonly Token[], index: number): Heading {
  const open = tokens[index]!;
  return {
    level: Number(open.tag.slice(1)),
    text: visibleText(tokens[index + 1]!),
    anchor: String(open.attrGet('id') ?? ''),
  };
}

/** The visible text of an inline token. */
export function visibleText(inline: Token): string {
  return (inline.children ?? []).map((child) => childText(child)).join('');
}

function childText(child: Token): string {
  if (child.type === 'text' || child.type === 'code_inline') return child.content;
  return child.type === 'softbreak' || child.type === 'hardbreak' ? ' ' : '';
}
