/**
 * Lets the arrow keys move the focus between a table's cells, so that Tab does not have to stop at thousands of failure
 * links.
 */
export function enableArrowKeys(table: HTMLTableElement): void {
  for (const link of table.tBodies[0]!.querySelectorAll('a')) link.tabIndex = -1;
  const first = (): HTMLElement | undefined =>
    [...table.tBodies[0]!.rows].find((row) => !row.hidden)?.cells[0]?.querySelector('a') ?? undefined;
  const region = table.parentElement!;
  region.addEventListener('keydown', (event) => {
    const [down, right] = STEPS[event.key] ?? [0, 0];
    if ((down === 0 && right === 0) || event.ctrlKey || event.metaKey || event.altKey) return;
    const cell = (event.target as Element).closest<HTMLTableCellElement>('tbody td, tbody th');
    const next = cell === null ? first() : neighbour(cell, down, right);
    if (next === undefined) return;
    event.preventDefault();
    next.focus();
  });
}

/** The move of each arrow key: [rows down, cells to the right]. */
const STEPS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowDown: [1, 0],
  ArrowUp: [-1, 0],
  ArrowRight: [0, 1],
  ArrowLeft: [0, -1],
};

/** The next link in the given direction. Cells without a link are skipped. */
function neighbour(cell: HTMLTableCellElement, down: number, right: number): HTMLElement | undefined {
  const rows = [...cell.closest('tbody')!.rows].filter((row) => !row.hidden);
  let row = rows.indexOf(cell.parentElement as HTMLTableRowElement) + down;
  let column = cell.cellIndex + right;
  while (rows[row]?.cells[column] !== undefined) {
    const link = rows[row]!.cells[column]!.querySelector('a');
    if (link !== null) return link;
    row += down;
    column += right;
  }
  return undefined;
}
