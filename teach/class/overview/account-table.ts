import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { accountGroups } from '#teach/class/describe';
import type { FileAccount } from '#teach/hand-in/hand-in';

import { nameMarkup } from './frame';

/**
 * What became of each input file, and why.
 *
 * @param source paths below it are shown without it
 */
export function accountTable(account: readonly FileAccount[], source?: string): string {
  const rows = accountGroups(account, source).map(({ use, reason, paths }) => {
    const files = paths.map((path) => `<code>${nameMarkup(path)}</code>`).join('<br>');
    return `<tr><th scope="row" class="${use}">${use}</th><td>${files}<p>${text(reason)}</p></td></tr>`;
  });
  return `<table class="facts">\n${rows.join('\n')}\n</table>`;
}
