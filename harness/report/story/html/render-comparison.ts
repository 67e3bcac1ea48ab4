import { type Comparison, differs } from '#harness/report/story/comparison';
import { escapeMarkup } from '#harness/report/story/html/escape';

import { classes, spoken } from './markup';

/** A longer word, such as a large key, may be broken in two. */
const WORD_MAX = 12;

/** A table with a row for each value. Rows grow downwards, so it also fits a narrow page. */
export function renderComparison(comparison: Comparison): string {
  const has = {
    label: comparison.some(({ label }) => label !== ''),
    before: comparison.some(({ before }) => before !== undefined),
  };
  const titles = [...(has.before ? ['before'] : []), 'expected', 'yours'];
  const rows = comparison.map((value) => {
    const cell = (title: string, text = ''): string => `<td data-title="${title}">${breakable(text)}</td>`;
    const yours = differs(value)
      ? `<td data-title="yours" ${classes('differs')}>${breakable(value.yours)}${spoken(' (differs)')}</td>`
      : cell('yours', value.yours);
    const label = has.label ? `<th scope="row">${breakable(value.label)}</th>` : '';
    const before = has.before ? cell('before', value.before) : '';
    return `<tr>${label}${before}${cell('expected', value.expected)}${yours}</tr>`;
  });
  const head = `${has.label ? '<td></td>' : ''}${titles.map((title) => `<th scope="col">${title}</th>`).join('')}`;
  return `<table ${classes('comparison')}><thead><tr>${head}</tr></thead><tbody>${rows.join('')}</tbody></table>`;
}

function breakable(text: string): string {
  return text.replaceAll(/\S+/g, (word) =>
    word.length > WORD_MAX ? `<span ${classes('long')}>${escapeMarkup(word)}</span>` : escapeMarkup(word),
  );
}
