/** Reads a page as the steps that its reader takes. README.md has the conventions. */
import MarkdownIt from 'markdown-it';

import { slug } from '#grader/next/slug';
import type { Token } from '#teach/markdown/markdown-types';

export type Step = { readonly line: number } & (
  | { readonly kind: 'command' | 'sql'; readonly text: string; readonly shown: readonly string[] }
  /** Later output of the last command that keeps running. */
  | { readonly kind: 'output'; readonly shown: readonly string[] }
  | { readonly kind: 'file'; readonly name: string; readonly text: string }
  | { readonly kind: 'interrupt' }
);

/**
 * @param anchors the sections to read, each with its subsections, in the order given. Default: the whole page
 * @throws if the page has no heading with one of the anchors
 */
export function readSteps(page: string, anchors?: readonly string[]): Step[] {
  const all = new MarkdownIt().parse(page, {});
  const tokens = anchors?.flatMap((anchor) => section(all, anchor)) ?? all;
  return tokens.flatMap((token, i): Step[] => {
    const line = (token.map?.[0] ?? 0) + 1;
    if (token.type === 'inline' && /\bStop\s[^.]+\swith\sCtrl-C/.test(token.content))
      return [{ kind: 'interrupt', line }];
    if (token.type !== 'fence') return [];
    const name = /[Ss]ave\s(?:it|this)\sas\s`([^`]+)`/.exec(paragraphBefore(tokens, i))?.[1];
    if (token.info === 'console') return consoleSteps(token.content, line + 1);
    if (name !== undefined) return [{ kind: 'file', name, text: token.content, line }];
    if (token.info !== 'sql') return [];
    const next = tokens[i + 1];
    return [{ kind: 'sql', text: token.content, shown: next?.info === 'text' ? next.content.split('\n') : [], line }];
  });
}

function section(tokens: readonly Token[], anchor: string): Token[] {
  const start = tokens.findIndex(({ type }, i) => type === 'heading_open' && slug(tokens[i + 1]!.content) === anchor);
  if (start < 0) throw new Error(`The page has no section #${anchor}.`);
  const end = tokens.findIndex(({ type, tag }, i) => i > start && type === 'heading_open' && tag <= tokens[start]!.tag);
  return tokens.slice(start, end < 0 ? undefined : end);
}

function paragraphBefore(tokens: readonly Token[], index: number): string {
  return tokens[index - 1]?.type === 'paragraph_close' ? tokens[index - 2]!.content : '';
}

/** A command with its continued lines: a loop up to its `done`, or lines that end with a backslash. */
const COMMAND = /^\$ (.*; do\n[^]*?^ *done$|(?:.*\\\n)*.*)\n/m;

function consoleSteps(block: string, firstLine: number): Step[] {
  const [before, ...pieces] = block.split(COMMAND);
  const steps: Step[] = before === '' ? [] : [{ kind: 'output', shown: before!.split('\n'), line: firstLine }];
  let line = firstLine + before!.split('\n').length - 1;
  for (let i = 0; i < pieces.length; i += 2) {
    const [text, shown] = [pieces[i]!, pieces[i + 1]!.split('\n').slice(0, -1)];
    steps.push({ kind: 'command', text, shown, line });
    line += text.split('\n').length + shown.length;
  }
  return steps;
}
