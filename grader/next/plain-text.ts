/** Converts Markdown to text for a terminal. */

/** Joins lines and strips their Markdown syntax. */
export function plain(lines: readonly string[]): string {
  return lines
    .join(' ')
    .trim()
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/`([^`]*)`|\*\*([^*]*)\*\*|\*([^*`]*)\*/g, (_, code?: string, bold?: string, italic?: string) =>
      code === undefined ? (bold ?? italic!).replaceAll('`', '') : code,
    );
}

/** Puts each paragraph, list item and table row on a line of its own. Code blocks keep their lines. */
export function plainBlocks(lines: readonly string[]): string {
  const pieces = lines.join('\n').split(/^ *```.*$/m);
  return pieces
    .flatMap((piece, i) => (i % 2 === 1 ? piece.split('\n') : piece.split(/\n\s*\n/).flatMap(linesOfBlock)))
    .filter((line) => line !== '')
    .join('\n');
}

function linesOfBlock(block: string): readonly string[] {
  const text = block.trim();
  if (text.startsWith('|')) return linesOfTable(text.split('\n'));
  return text.split(/\n(?= *(?:-|\d+\.) )/).map((item) => /^ */.exec(item)![0] + plain(item.split(/\s*\n\s*/)));
}

/** Writes each row as a list item that names its columns, because a table is often wider than a terminal. */
function linesOfTable(rows: readonly string[]): readonly string[] {
  const [columns = [], , ...body] = rows.map((row) =>
    row
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => plain([cell.replaceAll('\\|', '|')])),
  );
  const labelled = (cell: string, i: number): string[] =>
    cell === '' ? [] : [columns[i] ? `${columns[i]}: ${cell}` : cell];
  return body.map((cells) => `- ${cells.flatMap(labelled).join('; ')}`);
}
