/**
 * Produces the text of a page for one edition of the course. The files in `docs/` have the text for a checkout. HTML
 * comments mark the passages that other editions must omit, because those editions lack the command that the passage
 * describes:
 *
 *     <!-- if CONDITION -->a passage<!-- end -->
 *     <!-- if CONDITION -->a passage<!-- else: the text for other editions -->
 *     | a row of a table, or an item of a list <!-- only if CONDITION --> |
 *
 * The conditions are `checkout`, `reference` (of any part), and `reference lab1,lab2a` (of all these parts).
 *
 * The blocks `::: answer` are for instructors: only a checkout with the reference keeps them.
 */
import { CLUSTER_LABS, type Edition, hasReferenceOf } from '#grader/edition';

const MARKED_LINE = /^(.*?) ?<!-- only if ([^>]*?) -->(.*\n)/gm;
/** Matches an innermost conditional passage. Passages can be nested. */
const PASSAGE = /<!-- if ([^>]*?) -->((?:(?!<!-- if )[^])*?)<!-- (?:end|else: ([^>]*?)) -->/g;
/** Matches an answer, which may be indented in a list, and the empty line after it. */
const ANSWER = /^ *::: answer\b[^]*?^ *::: *$\n{0,2}/gm;

/**
 * The text of a page in an edition. For a checkout, line numbers are preserved. A malformed comment stays in the text.
 */
export function pageFor(edition: Edition, page: string): string {
  const hasAnswers = edition.isCheckout && edition.reference.size > 0;
  const lines = (hasAnswers ? page : page.replace(ANSWER, '')).replace(
    MARKED_LINE,
    (line, before: string, condition: string, after: string) => choose(edition, condition, before + after, '') ?? line,
  );
  const text = withPassagesOf(edition, lines);
  return hasReferenceOf(CLUSTER_LABS, edition) ? text : withOwnSolution(text);
}

function withPassagesOf(edition: Edition, page: string): string {
  const text = page.replace(
    PASSAGE,
    (passage, condition: string, body: string, otherwise: string = '') =>
      choose(edition, condition, body, otherwise) ?? passage,
  );
  return text === page ? text : withPassagesOf(edition, text);
}

/** Returns the text that the condition selects, or `undefined` if the condition is unknown. */
function choose(edition: Edition, condition: string, ifTrue: string, ifFalse: string): string | undefined {
  const [name, parts] = condition.split(' ');
  if (name === 'checkout') return edition.isCheckout ? ifTrue : ifFalse;
  if (name !== 'reference') return undefined;
  return (parts === undefined ? edition.reference.size > 0 : hasReferenceOf(parts.split(','), edition))
    ? ifTrue
    : ifFalse;
}

/** Rewrites example commands to run the student's code, for an edition that lacks the reference. */
function withOwnSolution(page: string): string {
  return page
    .replaceAll(/(npx typekv [^`\n]*?) --solution reference/g, '$1')
    .replaceAll('with the code of reference', 'with the code of labs');
}
