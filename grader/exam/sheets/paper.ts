/**
 * The frame of sheets and keys. Each page is a box of a fixed size that fits both A4 and Letter, so the number of pages
 * does not depend on the content. Only a browser knows how texts wrap, so a script scales content that is too long.
 */
import { standalonePage } from '#harness/report/html/standalone-page';
import { escapeMarkup } from '#harness/report/story/html/escape';

import { EXAM_STYLE } from './style';

/** Whose sheet or key a page is. */
export interface Addressee {
  readonly name: string;
  /** The name of the team whose code is examined. */
  readonly team?: string | undefined;
}

/** Longer texts are cut, so that one of them cannot make a page too small to read. */
const CHARACTERS_MAX = { name: 120, text: 600 };

/** Bisects for the largest scale that fits. The pages have their printed size meanwhile, even on a narrow screen. */
const FIT_SCRIPT = `
document.documentElement.classList.add('measured');
for (const page of document.querySelectorAll('.page')) {
  const fits = (zoom) => {
    page.style.setProperty('--zoom', zoom);
    return page.firstChild.getBoundingClientRect().height <= page.getBoundingClientRect().height + 1;
  };
  if (fits(1)) continue;
  let [small, large] = [0.1, 1];
  while (large - small > 0.02) {
    const middle = (small + large) / 2;
    if (fits(middle)) small = middle;
    else large = middle;
  }
  fits(small);
}
document.documentElement.classList.remove('measured');
document.querySelector('#print').addEventListener('click', () => print());
`;

/** A note for a document with the keys of several students. */
export const DUPLEX_NOTE =
  '<label><input id="duplex" type="checkbox" checked> Add an empty page after each key, for two-sided printing</label>';

/**
 * A self-contained document.
 * @param pages the results of `renderPage`
 * @param note markup that is shown above the pages, but not printed
 */
export function paperDocument(title: string, pages: readonly string[], note = ''): string {
  const body = `<main><noscript><p class="note">Without scripts, long pages are cut off.</p></noscript>\
${note === '' ? '' : `<p class="note">${note}</p>`}\n${pages.join('\n')}</main>`;
  const tools = '<button id="print" type="button">Print</button>';
  return standalonePage({ title, style: EXAM_STYLE, tools, body, foreign: title + body, script: FIT_SCRIPT });
}

/**
 * The pages of a document that `paperDocument` has made, in this or an earlier version. They are joined as it joins
 * them. Empty if there are none.
 */
export function pagesIn(document: string): string {
  return /<div class="leaf [^]*(?=<\/main>)/.exec(document)?.[0] ?? '';
}

/**
 * One printed page.
 * @param label plain text beside the name, such as the number of the page
 */
export function renderPage(kind: 'sheet' | 'key', { name, team }: Addressee, label: string, content: string): string {
  const named = (text: string): string => `<bdi>${escapeMarkup(shortened(text, CHARACTERS_MAX.name))}</bdi>`;
  return `<div class="leaf ${kind}"><article class="page"><div class="content"><header><h1>${named(name)}\
${team === undefined ? '' : ` <small>in ${named(team)}</small>`}</h1><p>${escapeMarkup(label)}</p></header>\
${content}</div></article></div>`;
}

/** A copy of plain data in which all texts are short enough for a page. */
export function withShortTexts<Data>(data: Data): Data {
  const shorten = (_: string, value: unknown): unknown => (typeof value === 'string' ? shortened(value) : value);
  return JSON.parse(JSON.stringify(data), shorten) as Data;
}

function shortened(text: string, max = CHARACTERS_MAX.text): string {
  return text.length <= max ? text : `${text.slice(0, max - 1)}…`;
}
