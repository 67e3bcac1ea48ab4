/** Removes the answers and the comments from the page of a lab, and refuses an answer whose marker is nearly right. */
import { diffChars } from 'diff';

import { pageFor } from '#cli/docs/edition-page';
import { parseMarkdown } from '#grader/next/markdown';
import { UsageError } from '#grader/usage-error';

import { readLabFile, shown } from '../lab-folder';

/** @param rest the students' page from the wrong place on */
type Refuse = (rest: string, advice: string) => never;

const ANSWER_ADVICE =
  'Begin an answer with exactly <details class="answer"> and end it with </details>, each on a line of its own. ' +
  'If the text is for students, use a plain <details> whose summary begins with "Hint".';

/** @throws UsageError that names the line of a text for instructors that would reach the students */
export function pageForStudents(file: string): string {
  const text = readLabFile(file);
  const refuse: Refuse = (rest, advice) => {
    throw new UsageError(`${shown(file)}:${lineOf(rest, text)}: students would see this text. ${advice}`);
  };
  const page = withoutComments(pageFor({ kind: 'students', reference: new Set() }, text), refuse);
  // This marker is also refused in code, because a fence that is not closed turns an answer into code.
  const marker = /<details\b[^<>]*\banswer\b/i.exec(page)?.index;
  const tags = offsetsOutside(page, /<[a-z]+/gi, ['fence', 'code_inline']);
  const answer = tags.find((offset) => beginsAnswer(page.slice(offset))) ?? marker;
  return answer === undefined ? page : refuse(page.slice(answer), ANSWER_ADVICE);
}

/** Removes one comment at a time, because a backtick in a comment changes how the parser reads the text after it. */
function withoutComments(page: string, refuse: Refuse): string {
  const [begin] = offsetsOutside(page, /<!--/g, ['fence', 'code_inline', 'code_block']);
  if (begin === undefined) return page;
  const rest = page.slice(begin);
  if (/^<!--\s*(?:only\s+)?if\s+instructors?\b/i.test(rest))
    refuse(rest, 'Put it between <!-- if instructors --> and <!-- end -->.');
  const [comment, content] =
    /^<!--((?:(?!<!--)[^])*?)-->/.exec(rest) ?? refuse(rest, 'End this comment with -->, before the next one begins.');
  const words = wordsOf(content!).filter((word) => !['begin', 'start', 'if'].includes(word));
  if (words.length === 1 && meansAnswer(words[0]!)) refuse(rest, ANSWER_ADVICE);
  return withoutComments(page.slice(0, begin) + rest.slice(comment.length), refuse);
}

/**
 * The offsets of the matches that are not escaped, and not in tokens of these types. Tokens have no offsets, so we
 * write its offset after each match before we parse the page.
 */
function offsetsOutside(page: string, pattern: RegExp, types: readonly string[]): number[] {
  const offsets = Array.from(page.matchAll(pattern), ({ index }) => index).filter((index) => page[index - 1] !== '\\');
  if (offsets.length === 0) return [];
  const code = parseMarkdown(page.replace(pattern, (match, offset: number) => `${match} offset=${offset} `))
    .flatMap((token) => token.children ?? token)
    .filter(({ type }) => types.includes(type));
  return offsets.filter((offset) => !code.some(({ content }) => content.includes(` offset=${offset} `)));
}

/** Whether the name, the class or the summary of the tag at the beginning of `rest` says that it holds an answer. */
function beginsAnswer(rest: string): boolean {
  const [, name, attributes, summary = ''] = /^<([a-z]+)([^<>]*)(?:>\s*<summary[^<>]*>\s*(.*))?/i.exec(rest)!;
  if (meansAnswer(name!.toLowerCase()) && rest.includes(`</${name}>`)) return true;
  const marker = /^details$/i.test(name!) ? attributes! : (/\bclass\s*=([^=]*)/i.exec(attributes!)?.[1] ?? '');
  if (wordsOf(marker).some(meansAnswer)) return true;
  const title = summary.replace(/<\/summary.*|<[^<>]*>/gi, '').trim();
  const words = wordsOf(title);
  // A hint or a question may speak of the answers of nodes.
  const isProse = words[0]?.startsWith('hint') === true || title.endsWith('?');
  return (isProse ? words.slice(0, 1) : words).some(meansAnswer);
}

function wordsOf(text: string): readonly string[] {
  return text.toLowerCase().match(/\p{Letter}+/gu) ?? [];
}

/** Two edits allow a plural, a wrong letter, or two letters in the wrong order. */
function meansAnswer(word: string): boolean {
  const isNear = (other: string): boolean => diffChars(word, other, { maxEditLength: 2 }) !== undefined;
  // The word "resolution" is also two edits away.
  return !word.startsWith('re') && ['answer', 'solution'].some(isNear);
}

/** The students' page has fewer lines than the file, so we look for the longest beginning of `rest` in the file. */
function lineOf(rest: string, text: string): number {
  let offset = 0;
  for (let length = 1; length <= rest.length; length++) {
    if (text[offset + length - 1] === rest[length - 1]) continue;
    const later = text.indexOf(rest.slice(0, length), offset);
    if (later < 0) break;
    offset = later;
  }
  return text.slice(0, offset).split('\n').length;
}
