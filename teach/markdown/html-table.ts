import { escapeMarkup } from '#harness/report/story/html/escape';

export interface TableOptions {
  /** Names the table for screen readers. */
  readonly label: string;
  /** A class of `style.css`. */
  readonly className?: string;
  readonly columns: readonly string[];
  /** Complete `td` elements, row by row. */
  readonly rows: readonly (readonly string[])[];
  /** The complete HTML elements of the table's footer. */
  readonly foot?: readonly string[];
}

/**
 * A table that is generated from the code, so that the page always agrees with it. If it is too wide for the screen, it
 * can be scrolled.
 */
export function htmlTable({ label, className, columns, rows, foot }: TableOptions): string {
  const head = columns.map((column) => `<th scope="col">${column}</th>`);
  const attributes = className === undefined ? '' : ` class="${className}"`;
  return `<div class="table" tabindex="0" role="region" aria-label="${escapeMarkup(label)}"><table${attributes}>
<thead>${row(head)}</thead>
<tbody>\n${rows.map(row).join('\n')}\n</tbody>\
${foot === undefined ? '' : `\n<tfoot>${row(foot)}</tfoot>`}</table></div>\n`;
}

function row(cells: readonly string[]): string {
  return `<tr>${cells.join('')}</tr>`;
}

export function cell(html: string): string {
  return `<td>${html}</td>`;
}

export function numberCell(number: number | string): string {
  return `<td class="number">${number}</td>`;
}

export function codeCell(text: string): string {
  return cell(`<code>${escapeMarkup(text)}</code>`);
}
