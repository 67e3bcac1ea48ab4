/**
 * Checks a table of choices (the choices that a lab page leaves to a solution) against the page and the existing
 * variations.
 */
import type { PageSentence } from './page-sentences';
import { tableFile } from './page-tables';

/**
 * The row for one sentence in the table of choices. It quotes the sentence from the lab page, without Markdown marks.
 */
export type AllowedChoice =
  /** The sentence offers a choice, and these variations choose differently from the reference: `lab2b/other-orders`. */
  | { readonly sentence: string; readonly variations: readonly string[] }
  /** The sentence contains "may" or "either", but offers no choice. */
  | { readonly sentence: string; readonly notAChoice: string };

const WORDS = /\b(may|either)\b/i;

function mayOfferChoice({ text }: PageSentence): boolean {
  return WORDS.test(text);
}

/**
 * @param known the ids of all variations
 * @returns one line per problem: where it is, what is wrong, and what to do
 */
export function problemsOfChoices(
  page: string,
  sentences: readonly PageSentence[],
  choices: readonly AllowedChoice[],
  known: ReadonlySet<string>,
): string[] {
  const table = tableFile(page, 'allowed-choices');
  const missing = sentences
    .filter(mayOfferChoice)
    .filter(({ text }) => !choices.some(({ sentence }) => sentence === text))
    .map(
      ({ line, text }) =>
        `docs/${page}.md:${line}: "${text}" is not in ${table}. Add it with its variations, or with "notAChoice".`,
    );
  const wrong = choices.flatMap((choice) => {
    const where = `${table}: "${choice.sentence}"`;
    // A page can offer a choice without a keyword, so the table may quote any of its sentences.
    const quoted = sentences.find(({ text }) => text === choice.sentence);
    if (quoted === undefined) return [`${where} is not on the page. Change it to the new text, or remove it.`];
    if ('notAChoice' in choice)
      return mayOfferChoice(quoted) ? [] : [`${where} has neither "may" nor "either", so it needs no row. Remove it.`];
    if (choice.variations.length === 0) return [`${where} names no variation. Write one into the part's variations/.`];
    return choice.variations.filter((id) => !known.has(id)).map((id) => `${where}: there is no variation ${id}.`);
  });
  return [...missing, ...wrong];
}
