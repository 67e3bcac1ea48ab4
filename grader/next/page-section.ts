import { type OutlineHeading, detailsOf, headingsOf } from './outline';
import { plain, plainBlocks } from './plain-text';

/** A section of a page, with its first hint. */
export interface PageSection {
  readonly heading: string;
  /** The line number of the heading, starting at 1. */
  readonly line: number;
  /** The first paragraph below the heading. If it introduces a list, the list follows, one item per line. */
  readonly beginning: string;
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
  const lines = page.split(/\r?\n/);
  const headings = headingsOf(page);
  const heading = headings.find((each) => each.anchor === anchor);
  if (heading === undefined) return undefined;
  const later = headings.slice(headings.indexOf(heading) + 1);
  const groups = groupsOfHints(lines);
  const [ofTopic] = topics.flatMap((topic) => groups.find((group) => group.topics.includes(topic)) ?? []);
  const ofSection = isCrash ? undefined : groups.find(({ about }) => about.includes(`](#${anchor})`));
  const hints = ofTopic?.hints ?? ofSection?.hints.slice(1) ?? [];
  return {
    heading: heading.source.includes('](') ? heading.text : heading.source,
    line: heading.begin + 1,
    beginning: firstParagraph(withoutDetails(lines.slice(heading.end, later[0]?.begin))),
    hint: ofTopic?.hints[0],
    hints: isOwnLab && !isCrash ? [...hints, ...hintsInSection(lines, heading, later)] : hints,
  };
}

const PLAIN_HINT = /^<details[^>]*>\s*<summary[^>]*>\W*(?:<\w+>)*hint[^]*?<\/summary>([^]*)<\/details>$/i;

/**
 * The `<details>` blocks of a section whose summaries begin with "Hint". The section includes its subsections, unless
 * its heading is the title of the page.
 */
function hintsInSection(lines: readonly string[], heading: OutlineHeading, later: readonly OutlineHeading[]): string[] {
  const next = later.find(({ level }) => heading.level === 1 || level <= heading.level);
  return hintsInText(lines.slice(heading.end, next?.begin).join('\n'));
}

/** A hint may contain the next one. */
function hintsInText(text: string): string[] {
  return detailsOf(text).flatMap(({ begin, end }) => {
    const [, body] = PLAIN_HINT.exec(text.slice(begin, end)) ?? [];
    if (body === undefined) return [];
    return [plainBlocks(withoutDetails(body.split('\n'))), ...hintsInText(body)].filter((hint) => hint.trim() !== '');
  });
}

export function withoutDetails(lines: readonly string[]): readonly string[] {
  const text = lines.join('\n');
  const rest = detailsOf(text).reduceRight((kept, { begin, end }) => kept.slice(0, begin) + kept.slice(end), text);
  return rest.split('\n').map((line) => (line.trim() === '' ? '' : line));
}

/** The part of a page whose sections say what the functions must do. */
const CONTRACT = /^## The contract$[^]*?(?=^## Hints$|(?![^]))/m;

/**
 * Returns the anchor of the section that explains a function. Of the sections below "The contract" that
 * mention the function, it prefers the section `anchor`, and otherwise takes the first. If no section mentions the
 * function, it returns `anchor`.
 *
 * @param name the function's name: `campaign`, or `StandaloneStorage.write`
 */
export function anchorAbout(page: string, anchor: string, name: string): string {
  const code = `\`${name.split('.').at(-1)!}\``;
  const properties = (CONTRACT.exec(page)?.[0] ?? '').split(/^(?=### )/m).slice(1);
  const naming = properties
    .filter((section) => section.includes(code))
    .map((section) => headingsOf(section)[0]!.anchor);
  return naming.includes(anchor) ? anchor : (naming[0] ?? anchor);
}

/** The maximum length of a quoted list, in characters. The user reads longer lists on the page. */
const LIST_MAX = 700;

function firstParagraph(lines: readonly string[]): string {
  const [text, next] = [blockAfter(lines, -1), blockAfter(lines, -1, 1)];
  const beginning = plain(text);
  if (!beginning.endsWith(':')) return beginning;
  const items = next.join('\n').split(/\n(?=- |\d+\. )/);
  const list = items.map((item) => plain(item.split(/\n\s*/))).join('\n');
  return /^(?:- |\d+\. )/.test(list) && list.length <= LIST_MAX
    ? `${beginning}\n${list}`
    : `${beginning} see the page.`;
}

/**
 * Returns the lines of a Markdown block after the line `at`.
 * @param skipped the number of blocks to skip
 */
function blockAfter(lines: readonly string[], at: number, skipped = 0): readonly string[] {
  const begin = lines.findIndex((line, i) => i > at && line !== '');
  if (begin < 0) return [];
  const end = lines.indexOf('', begin);
  if (skipped > 0) return end < 0 ? [] : blockAfter(lines, end, skipped - 1);
  return lines.slice(begin, end < 0 ? undefined : end);
}

interface HintGroup {
  readonly about: string;
  readonly topics: readonly string[];
  readonly hints: readonly string[];
}

/** A group of hints is a heading, a line of links to the sections that it is about, and the hints. */
function groupsOfHints(lines: readonly string[]): readonly HintGroup[] {
  return lines.flatMap((about, at) => {
    if (!about.startsWith('About: ')) return [];
    const length = lines.slice(at).findIndex((line) => /^#{2,} /.test(line));
    const ofGroup = lines.slice(at, length < 0 ? undefined : at + length);
    // The line after `<details>` has the hint's title.
    const hints = ofGroup.flatMap((line, begin) =>
      line === '<details>' ? [plainBlocks(ofGroup.slice(begin + 2, ofGroup.indexOf('</details>', begin)))] : [],
    );
    return { about, topics: topicsOf(about), hints };
  });
}

function topicsOf(about: string): readonly string[] {
  return /\): (.*)\.$/.exec(about)?.[1]?.split(', ') ?? [];
}
