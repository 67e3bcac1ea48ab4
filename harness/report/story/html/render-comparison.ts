import { type Comparison, differs } from '#harness/report/story/comparison';
import { escapeMarkup } from '#harness/report/story/html/escape';

import { classes, spoken } from './markup';

/** A table with a row for each value. Rows grow downwards, so it also fits a narrow page. */
export function renderComparison(comparison: Comparison): string {
  const has = {
    label: comparison.some(({ label }) => label !== ''),
    before: comparison.some(({ before }) => before !== undefined),
  };
  const titles = [...(has.before ? ['before'] : []), 'expected', 'yours'];
  const rows = comparison.map((value) => {
    const cell = (text = ''): string => `<td>${escapeMarkup(text)}</td>`;
    const yours = differs(value)
      ? `<td ${classes('differs')}>${escapeMarkup(value.yours)}${spoken(' (differs)')}</td>`
      : cell(value.yours);
    const label = has.label ? `<th scope="row">${escapeMarkup(value.label)}</th>` : '';
    return `<tr>${label}${has.before ? cell(value.before) : ''}${cell(value.expected)}${yours}</tr>`;
  });
  const head = `${has.label ? '<td></td>' : ''}${titles.map((title) => `<th scope="col">${title}</th>`).join('')}`;
  return `<table ${classes('comparison')}><thead><tr>${head}</tr></thead><tbody>${rows.join('')}</tbody></table>`;
}
