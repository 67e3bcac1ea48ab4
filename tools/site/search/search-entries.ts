import { withReference } from '#cli/docs/edition-page';
import { LESSON_WEIGHT } from '#cli/docs/lab-pages';
import { outputPath } from '#cli/docs/output-path';
import { PARTS, lessonFiles, pageFile } from '#kit/parts';
import { type Document, visibleText } from '#tools/site/document';
import { PLAYGROUND_MANUAL, PLAYGROUND_PAGE } from '#tools/site/sidebar';
import type { Token } from '#teach/markdown/markdown-types';

import { tableOf } from '../containers';
import type { SearchEntry } from './search-index';

/** A learner who searches for a term wants its lesson, before the places that only use it. */
const WEIGHTS = { lesson: LESSON_WEIGHT, gettingStarted: 1.3, optionalLab: 1.1, other: 1, repetition: 0.4 };

/** Of two parts that match equally well, the earlier one comes first. */
const LATER_PART_FACTOR = 0.97;

/** A longer bold text is an emphasized statement, not a term. */
const TERM_WORDS_MAX = 3;

/**
 * One entry per heading, with the text and the code up to the next heading. Hints and answers are left out, so that no
 * result reveals one.
 *
 * @param documents in the order of the course
 */
export function searchEntries(documents: readonly Document[]): SearchEntry[] {
  const known = new Set<string>();
  return documents.flatMap(sectionsOf).map(({ subjects, bold, ...section }, id) => {
    // Pages write a term in bold where they explain it. Only the first explanation counts.
    const terms = bold.filter((term) => !known.has(term));
    for (const term of terms) known.add(term);
    return { id, ...section, terms: [...subjects, ...terms].join(' ') };
  });
}

interface Section extends Omit<SearchEntry, 'id' | 'terms'> {
  /** For the first section of a lab's page, the titles of its parts. */
  readonly subjects: readonly string[];
  /** The bold terms, in lower case. Empty unless the section belongs to a lab. */
  readonly bold: readonly string[];
}

function sectionsOf({ file, title, headings, tokens }: Document): Section[] {
  const bodies = openBodies(tokens);
  const parts = PARTS.filter((part) => lessonFiles([part]).includes(file));
  const page = outputPath(file);
  const pageOfSections = page === PLAYGROUND_PAGE ? PLAYGROUND_MANUAL : page;
  return headings.map(({ text, anchor, level }, i) => {
    const body = bodies[i]!;
    const above = headings.slice(0, i + 1).map((heading) => heading.anchor);
    const texts = body.map(searchableText);
    return {
      address: level === 1 ? page : `${pageOfSections}#${anchor}`,
      page: title,
      section: text,
      // All editions for students share one index, so it has only the passages that need no reference.
      text: withReference(new Set(), texts.join(' ')).replace(/\s+/g, ' '),
      subjects: level === 1 ? parts.filter((part) => pageFile(part) === file).map((part) => part.title) : [],
      bold: parts.length > 0 ? body.flatMap(boldTerms) : [],
      weight: weightOf(file, above),
    };
  });
}

/** The generated tables in which readers look up an option or a field. */
const REFERENCE_TABLE = /^container_(?:options|shared-options|json)_open$/;

function searchableText(token: Token): string {
  if (REFERENCE_TABLE.test(token.type)) return tableOf(token).replace(/<thead>.*<\/thead>|<[^>]*>|&#?\w+;/g, ' ');
  return token.type === 'fence' ? token.content : visibleText(token);
}

/** For each heading, the tokens with text or code that follow it and are not in a hint or an answer. */
function openBodies(tokens: readonly Token[]): readonly (readonly Token[])[] {
  const bodies: Token[][] = [];
  let depth = 0;
  for (const [i, token] of tokens.entries()) {
    if (/^container_(?:hint|algorithm|answer)_/.test(token.type)) depth += token.nesting;
    if (token.type === 'heading_open') bodies.push([]);
    const isProse = token.type === 'inline' && tokens[i - 1]?.type !== 'heading_open';
    if ((isProse || token.type === 'fence' || REFERENCE_TABLE.test(token.type)) && depth === 0)
      bodies.at(-1)?.push(token);
  }
  return bodies;
}

function boldTerms({ children }: Token): readonly string[] {
  const bold = (children ?? []).filter((_, i) => children![i - 1]?.type === 'strong_open');
  const terms = bold.map(({ content }) => content.toLowerCase().replace(/\.$/, ''));
  return terms.filter((term) => term.split(' ').length <= TERM_WORDS_MAX);
}

/** @param anchors those of the section and of all sections above it on its page */
function weightOf(file: string, anchors: readonly string[]): number {
  // The page about the kit has a section for each module, whose comments use the lessons' terms again and again.
  if (file.startsWith('docs/cheatsheets/') || file === 'docs/kit.md') return WEIGHTS.repetition;
  if (file === 'docs/start.md') return WEIGHTS.gettingStarted;
  const part = PARTS.find((each) => lessonFiles([each]).includes(file));
  if (part === undefined) return WEIGHTS.other;
  if (anchors.includes('hints')) return WEIGHTS.repetition;
  if (part.optional === true) return WEIGHTS.optionalLab;
  return WEIGHTS.lesson * LATER_PART_FACTOR ** PARTS.indexOf(part);
}
