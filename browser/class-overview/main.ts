import { button, byId } from '#browser/report/element';

import { enableArrowKeys } from './arrow-keys';

/** The entry point of the page's script. It only adds convenience: all content is also there without JavaScript. */
function main(): void {
  const table = byId<HTMLTableElement>('student-table');
  const [body] = table.tBodies;
  for (const header of table.querySelectorAll<HTMLTableCellElement>('th.sort')) enableSort(header, body!);
  enableFilter(body!);
  enableArrowKeys(table);
}

function enableSort(header: HTMLTableCellElement, body: HTMLTableSectionElement): void {
  const label = header.textContent ?? '';
  header.replaceChildren(
    button(label, {}, () => {
      const { ariaSort } = header;
      // The first click sorts names from A to Z, and points from the highest down.
      const isText = header.cellIndex === 0;
      const order =
        ariaSort === 'none'
          ? isText
            ? 'ascending'
            : 'descending'
          : ariaSort === 'ascending'
            ? 'descending'
            : 'ascending';
      for (const other of header.parentElement!.querySelectorAll('.sort')) other.ariaSort = 'none';
      header.ariaSort = order;
      sortRows(body, header.cellIndex, order === 'ascending' ? 1 : -1);
    }),
  );
}

function sortRows(body: HTMLTableSectionElement, column: number, direction: 1 | -1): void {
  const names = new Intl.Collator(undefined, { numeric: true });
  const rows = [...body.rows].map((row) => ({ row, text: row.cells[column]!.textContent ?? '' }));
  const compare = (one: string, other: string): number => {
    if (column === 0) return names.compare(one, other) * direction;
    // A submission without a result sorts last in both orders, instead of counting as the worst.
    if (one === '' || other === '') return Number(one === '') - Number(other === '');
    return (Number(one) - Number(other)) * direction;
  };
  body.append(...rows.sort((one, other) => compare(one.text, other.text)).map(({ row }) => row));
}

function enableFilter(body: HTMLTableSectionElement): void {
  byId('finder').hidden = false;
  const input = byId<HTMLInputElement>('filter');
  const rows = [...body.rows].map((row) => ({ row, name: simple(row.cells[0]!.textContent ?? '') }));
  input.addEventListener('input', () => {
    const wanted = simple(input.value.trim());
    const found = rows.filter(({ row, name }) => !(row.hidden = !name.includes(wanted)));
    byId('found').textContent = wanted === '' ? '' : `${found.length} of ${rows.length}`;
  });
}

/** ASCII replacements for letters that Unicode does not decompose into a base letter and an accent. */
const OTHER_LETTERS: Readonly<Record<string, string>> = { ł: 'l', đ: 'd', ø: 'o', ı: 'i', ß: 'ss', æ: 'ae', œ: 'oe' };

/** Removes accents and converts to lower case, so that a search for `celik` finds `Çelik`. */
function simple(name: string): string {
  const lower = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  return lower.replace(/[łđøıßæœ]/g, (letter) => OTHER_LETTERS[letter]!);
}

main();
