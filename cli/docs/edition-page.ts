/**
 * Produces the text of a page for one edition of the course. The files in `docs/` have the text for a checkout. HTML
 * comments mark the passages that other editions must omit, because those editions lack the command that the passage
 * describes:
 *
 *     <!-- if CONDITION -->a passage<!-- end -->
 *     <!-- if CONDITION -->a passage<!-- else: the text for other editions -->
 *     | a row of a table, or an item of a list <!-- only if CONDITION --> |
 *
 * The conditions are `checkout`, `instructors` (their package or a checkout), `reference` (of any part), and
 * `reference lab1,lab2a` (of all these parts).
 *
 * The blocks `<details class="answer">` are for instructors: only their editions keep them, and only with the
 * reference.
 */
import { CLUSTER_LABS, type EditionKind, hasReferenceOf, includesKind } from '#grader/edition';
import { withoutBlocks } from '#grader/next/outline';

const MARKED_LINE = /^(.*?) ?<!-- only if ([^>]*?) -->(.*\n)/gm;
/** Matches an innermost conditional passage. Passages can be nested. */
const PASSAGE = /<!-- if ([^>]*?) -->((?:(?!<!-- if )[^])*?)<!-- (?:end|else: ([^>]*?)) -->/g;
const ANSWER = /<details class="answer">/;

/** Matches an innermost passage that `pageFor` has left open. These brackets pass through Markdown, HTML and JSON. */
const OPEN_PASSAGE = /⟦if ([^⟧]*)⟧([^⟦]*)⟦else⟧([^⟦]*)⟦end⟧/g;

/** The edition that a page describes. */
export interface PageEdition {
  readonly kind: EditionKind;
  /**
   * `undefined` leaves the passages about the reference open, and `withReference` chooses them after the page is
   * rendered. So the npm package can make the pages of every edition for students, although it cannot render them.
   */
  readonly reference: ReadonlySet<string> | undefined;
}

/**
 * The text of a page in an edition. For a checkout, line numbers are preserved. A malformed comment stays in the text.
 */
export function pageFor(edition: PageEdition, page: string): string {
  const hasAnswers = edition.kind !== 'students' && edition.reference?.size !== 0;
  const lines = (hasAnswers ? page : withoutBlocks(page, ANSWER)).replace(
    MARKED_LINE,
    (line, before: string, condition: string, after: string) => choose(edition, condition, before + after, '') ?? line,
  );
  return withOwnSolution(edition, withPassages(PASSAGE, edition, lines));
}

/** Chooses the passages that `pageFor` has left open, in any text that was made from its result. */
export function withReference(reference: ReadonlySet<string>, text: string): string {
  return withPassages(OPEN_PASSAGE, { kind: 'students', reference }, text);
}

/** Renders each alternative of a text separately, for a renderer whose tags would overlap with an open passage. */
export function renderAlternatives(text: string, render: (text: string) => string): string {
  const [match] = text.matchAll(OPEN_PASSAGE);
  if (match === undefined) return render(text);
  const [passage, condition, ifTrue, ifFalse] = match;
  const renderWith = (chosen: string): string =>
    renderAlternatives(
      text.replace(passage, () => chosen),
      render,
    );
  return openPassage(condition!, renderWith(ifTrue!), renderWith(ifFalse!));
}

function openPassage(condition: string, ifTrue: string, ifFalse: string): string {
  return `⟦if ${condition}⟧${ifTrue}⟦else⟧${ifFalse}⟦end⟧`;
}

function withPassages(pattern: RegExp, edition: PageEdition, page: string): string {
  const text = page.replace(
    pattern,
    (passage, condition: string, body: string, otherwise: string = '') =>
      choose(edition, condition, body, otherwise) ?? passage,
  );
  return text === page ? text : withPassages(pattern, edition, text);
}

/** Returns the text that the condition selects, or `undefined` if the condition is unknown. */
function choose(edition: PageEdition, condition: string, ifTrue: string, ifFalse: string): string | undefined {
  const { kind, reference } = edition;
  const [name, parts] = condition.split(' ');
  if (name === 'checkout' || name === 'instructors') return includesKind(kind, name) ? ifTrue : ifFalse;
  if (name !== 'reference') return undefined;
  if (reference === undefined) return openPassage(condition, ifTrue, ifFalse);
  const holds = parts === undefined ? reference.size > 0 : hasReferenceOf(parts.split(','), { kind, reference });
  return holds ? ifTrue : ifFalse;
}

/** Rewrites example commands to run the student's code, if the edition lacks the reference. */
function withOwnSolution(edition: PageEdition, page: string): string {
  const either = (ours: string, own: string): string => choose(edition, `reference ${CLUSTER_LABS.join()}`, ours, own)!;
  return page
    .replaceAll(/(npx typekv [^`\n]*?) --solution reference/g, `$1${either(' --solution reference', '')}`)
    .replaceAll('with the code of reference', `with the code of ${either('reference', 'labs')}`);
}
