import type MarkdownIt from 'markdown-it';

/** The types of markdown-it. Its CommonJS types hide these names in a namespace. */
export type Markdown = MarkdownIt.MarkdownIt;
export type Token = MarkdownIt.Token;
