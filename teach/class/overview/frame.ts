import { escapeMarkup as text } from '#harness/report/html/escape';
import { type StandalonePage, standalonePage } from '#harness/report/html/standalone-page';

import { STYLE } from './style';

/** A page of a class. Its script, `client/main.ts`, is optional: the page is complete without it. */
export function frame({ title, body, script }: Pick<StandalonePage, 'title' | 'body' | 'script'>): string {
  return standalonePage({ title, style: STYLE, body, foreign: body, script });
}

/** A name that somebody has chosen. Its direction does not change that of the text around it. */
export function nameMarkup(name: string): string {
  return `<bdi>${text(name)}</bdi>`;
}

/** A link to a file of the class. Its path is relative, whatever it begins with. */
export function linkTo(path: string, content: string, attributes = ''): string {
  return `<a href="./${text(encodeURI(path))}"${attributes}>${content}</a>`;
}

/** The id of an element that is about a test: `lab1/crash` is `test-lab1-crash`. */
export function idOfTest(id: string): string {
  return `test-${id.replace('/', '-')}`;
}
