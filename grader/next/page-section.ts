import { decodeEntities } from './markdown';
import { type Block, type Details, plainText } from './markdown-blocks';
import { type Section, blocksBelow, isTaskHeading, sectionsOf } from './outline';

/** A section of a page, with its first hint. */
export interface PageSection {
  readonly heading: string;
  readonly anchor: string;
  /** The task that contains the section: `Task 1`. `undefined` if it is a task itself, or is outside of all tasks. */
  readonly task: string | undefined;
  /** The passage that a message quotes, with one line per paragraph or item: see `quoteOf`. */
  readonly quote: string;
  /** The guiding question, if a group of hints names one of the failure's topics. A failure shows it unasked. */
  readonly hint: string | undefined;
  /**
   * The hints, in up to three levels: that question, the state that is needed, and the algorithm in words.
   */
  readonly hints: readonly string[];
}

/** The failure for which a hint is wanted. */
export interface AboutFailure {
  /** The failure's topics, the most specific first: an error code, the violated property. */
  readonly topics?: readonly string[];
  /**
   * Whether the code threw or did not terminate. Such a failure is unrelated to the section's property, so only a hint
   * with a matching topic fits.
   */
  readonly isCrash?: boolean;
  /** Whether the page is that of an own lab, where a section may contain its hints: see `hintsInSection`. */
  readonly isOwnLab?: boolean;
}

/**
 * Finds a section in the text of a page, together with a hint. A group of hints may list topics after its links, as in
 * `About: [Requests](#requests): ReaderClosed.` The hint comes from the group that lists the failure's most specific
 * topic. If there is none, a group that links to the heading gives its later hints, but not its question, which may be
 * about another bug.
 * @param anchor the heading's anchor, for example `durability`
 * @returns `undefined` if the page has no such heading
 */
export function findSection(
  page: string,
  anchor: string,
  { topics = [], isCrash = false, isOwnLab = false }: AboutFailure = {},
): PageSection | undefined {
  const sections = sectionsOf(page);
  const section = sections.find((each) => each.anchor === anchor.normalize('NFC'));
  if (section === undefined) return undefined;
  const groups = hintGroupsOf(page);
  const names = topics.map((topic) => decodeEntities(topic).normalize('NFC'));
  const [ofTopic] = names.flatMap((topic) => groups.find((group) => group.topics.includes(topic)) ?? []);
  const ofSection = isCrash ? undefined : groups.find(({ links }) => links.includes(`#${section.anchor}`));
  const hints = ofTopic?.hints ?? ofSection?.hints.slice(1) ?? [];
  return {
    heading: section.text,
    anchor: section.anchor,
    task: taskAround(section, sections),
    quote: quoteOf(withoutDetails(section.blocks), isOwnLab),
    hint: ofTopic?.hints[0],
    hints: isOwnLab && !isCrash ? [...hints, ...hintsInSection(page, section)] : hints,
  };
}

function taskAround(section: Section, sections: readonly Section[]): string | undefined {
  const main = sections.findLast(({ level, begin }) => level <= 2 && begin <= section.begin);
  return main === undefined || main === section || !isTaskHeading(main) ? undefined : /^Task \w+/.exec(main.text)![0];
}

/** How a message names a section: `"Durability" in Task 1`. */
export function sectionName({ heading, task }: PageSection): string {
  return task === undefined ? `"${heading}"` : `"${heading}" in ${task}`;
}

/**
 * The `<details>` blocks of a section whose summaries begin with "Hint". The section includes its subsections, unless
 * its heading is the title of the page.
 */
function hintsInSection(page: string, section: Section): readonly string[] {
  const blocks = section.level === 1 ? section.blocks : blocksBelow(page, section);
  return textsOfDetails(blocks, ({ summary }) => /^\W*hint/i.test(summary));
}

/** A hint may contain the next one. A hint inside of a block that is not a hint, such as an answer, stays hidden. */
function textsOfDetails(blocks: readonly Block[], isHint: (details: Details) => boolean): readonly string[] {
  const inHints = blocks.filter(({ details }) => details.length > 0 && details.every(isHint));
  const hints = [...new Set(inHints.flatMap(({ details }) => details))];
  return hints.map((hint) => plainText(inHints.filter(({ details }) => details.at(-1) === hint))).filter(Boolean);
}

export function withoutDetails(blocks: readonly Block[]): readonly Block[] {
  return blocks.filter(({ details }) => details.length === 0);
}

/** The inline code of some blocks. */
export function codeIn(blocks: readonly Block[]): readonly string[] {
  return blocks.flatMap(({ code }) => code);
}

/** The maximum length of a quote of several blocks, in characters. The user reads the rest on the page. */
const LIST_MAX = 700;

/**
 * A section of a lesson begins with its idea, and then lists its rules with bullets. After a failure the rules help
 * more, so we quote as many as fit. A section of an own lab has any form, and gives its first paragraph.
 */
function quoteOf(blocks: readonly Block[], isOwnLab: boolean): string {
  const isRule = (block: Block | undefined): boolean => block?.kind === 'item' && block.prefix.endsWith('- ');
  // A list may continue the sentence that introduces it.
  const rules = blocks.filter((block, i) => isRule(block) || (block.text.endsWith(':') && isRule(blocks[i + 1])));
  if (isOwnLab) return firstParagraph(blocks);
  if (rules.length === 0) return ideaAndRule(blocks) ?? firstParagraph(blocks);
  const last = rules.findLastIndex((rule, i) => isRule(rule) && plainText(rules.slice(0, i + 1)).length <= LIST_MAX);
  const quoted = rules.slice(0, Math.max(last, rules.findIndex(isRule)) + 1);
  return quoted.length === rules.length ? plainText(quoted) : `${plainText(quoted)}\nThe section has more rules.`;
}

/** A section with a single rule has no list, and states that rule in its second paragraph. */
function ideaAndRule(blocks: readonly Block[]): string | undefined {
  const both = blocks.slice(0, 2);
  const text = plainText(both);
  const isProse = both.every((block) => block.kind === 'paragraph' && block.text.endsWith('.'));
  return isProse && text.length <= LIST_MAX ? text : undefined;
}

function firstParagraph(blocks: readonly Block[]): string {
  const at = blocks.findIndex(({ kind }) => kind === 'paragraph' || kind === 'item');
  if (at < 0) return '';
  const { kind, text } = blocks[at]!;
  if (kind === 'item') return listAt(blocks, at);
  if (!text.endsWith(':')) return text;
  const list = listAt(blocks, at + 1);
  return list !== '' && list.length <= LIST_MAX ? `${text}\n${list}` : `${text} see the page.`;
}

function listAt(blocks: readonly Block[], begin: number): string {
  const end = blocks.findIndex(({ kind }, i) => i >= begin && kind !== 'item');
  return plainText(blocks.slice(begin, end < 0 ? undefined : end));
}

/** A group of hints is a heading, a paragraph of links to the sections that it is about, and the hints. */
export interface HintGroup {
  readonly links: readonly string[];
  readonly topics: readonly string[];
  readonly hints: readonly string[];
  readonly blocks: readonly Block[];
}

export function hintGroupsOf(page: string): readonly HintGroup[] {
  return sectionsOf(page).flatMap(({ blocks }) =>
    blocks.flatMap(({ kind, text, links, afterLinks }, at) => {
      if (kind !== 'paragraph' || !text.startsWith('About: ')) return [];
      const topics = /^: (.*)\.$/.exec(afterLinks)?.[1]?.split(', ') ?? [];
      const ofGroup = blocks.slice(at);
      return { links, topics, blocks: ofGroup, hints: textsOfDetails(ofGroup, ({ isAnswer }) => !isAnswer) };
    }),
  );
}
