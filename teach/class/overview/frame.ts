import { type StandalonePage, standalonePage } from '#harness/report/html/standalone-page';
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import type { SubmissionResult, SubmissionTest } from '#teach/class/results';

import { STYLE } from './style';

/**
 * Wraps `body` in a complete HTML page for the results of a class. The script is optional: the page is readable without
 * it.
 */
export function frame({ title, body, script }: Pick<StandalonePage, 'title' | 'body' | 'script'>): string {
  return standalonePage({ title, style: STYLE, body, foreign: body, script });
}

/** Markup for a user-chosen name. It is isolated, so that right-to-left text does not affect the text around it. */
export function nameMarkup(name: string): string {
  return `<bdi>${text(name)}</bdi>`;
}

/** A link to a file in the output folder. The path is always treated as relative, whatever it begins with. */
export function linkTo(path: string, content: string, attributes = ''): string {
  return `<a href="./${text(encodeURI(path))}"${attributes}>${content}</a>`;
}

/** A link to the report of a failure, or else to its test on the student's page. A stub, for example, has no report. */
export function linkToFailure(
  { folder }: SubmissionResult,
  { id, failure }: Pick<SubmissionTest, 'id' | 'failure'>,
  content: string,
  attributes = '',
): string {
  return linkTo(failure?.report ?? `${folder}/index.html#${idOfTest(id)}`, content, attributes);
}

/** The id of an element that is about a test: `lab1/crash` is `test-lab1-crash`. */
export function idOfTest(id: string): string {
  return `test-${id.replace('/', '-')}`;
}
