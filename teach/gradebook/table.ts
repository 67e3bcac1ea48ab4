/** Reads a table from a text file, as a platform or a spreadsheet has saved it. */
import { CsvError, parse } from 'csv-parse/sync';

import { tryDecode } from '#kit/decode-text';

import { kindOf } from './headers';

export interface TableRow {
  /** The line of the file on which the row ends, from 1. */
  readonly line: number;
  /** One per header, without spaces around them. */
  readonly cells: readonly string[];
}

export interface Table {
  readonly headers: readonly string[];
  /** The rows below the header, except for empty ones. */
  readonly rows: readonly TableRow[];
  readonly notes: readonly string[];
}

/** A file that cannot be a roster. The message says why and what to do, but does not name the file. */
export class BadRoster extends Error {
  override readonly name = 'BadRoster';
}

const DELIMITERS = [',', ';', '\t', '|'];

/** A title or other text may precede the header, which must be in these first lines. */
const HEADER_LINES_MAX = 30;

/** @throws BadRoster */
export function readTable(bytes: Uint8Array): Table {
  const { text, notes } = decode(bytes);
  const lines = text.split('\n');
  const { index, delimiter } = findHeader(lines);
  // The lines above the header become empty, so that the parser counts lines as an editor does.
  const [header, ...rows] = parseRows('\n'.repeat(index) + lines.slice(index).join('\n'), delimiter);
  const headers = header!.cells;
  const isHeader = ({ cells }: TableRow): boolean => headers.every((name, i) => name === (cells[i] ?? ''));
  return { headers, rows: rows.filter((row) => !isHeader(row)).map((row) => fit(row, headers)), notes };
}

function decode(bytes: Uint8Array): { text: string; notes: string[] } {
  const start = Buffer.from(bytes.subarray(0, 4)).toString('hex');
  if (start === '504b0304' || start === 'd0cf11e0')
    throw new BadRoster('this is a workbook (.xlsx, .xls, .ods) or an archive. Save the table as "CSV UTF-8".');
  const decoded = tryDecode(bytes);
  if (decoded.problem === undefined) return { text: decoded.text, notes: [] };
  // Windows-1252 has no byte-order mark, and a text in it has no zero bytes.
  if (/^(?:fffe|feff|efbbbf)/.test(start) || bytes.includes(0)) throw new BadRoster(`${decoded.problem}.`);
  // Without `stream`, some versions of Node decode Latin-1 instead, which lacks letters such as Š.
  const text = new TextDecoder('windows-1252').decode(bytes, { stream: true }).replace(/\r\n?/g, '\n');
  const note = 'The roster is not UTF-8, and was read as Windows-1252. If names look wrong, save it as "CSV UTF-8".';
  return { text, notes: [note] };
}

/** Finds the line and the delimiter that give the most known headers. So Excel's line `sep=;` is like any title. */
function findHeader(lines: readonly string[]): { index: number; delimiter: string } {
  let best = { index: 0, delimiter: ',', known: 0, columns: 0 };
  for (const [index, line] of lines.slice(0, HEADER_LINES_MAX).entries())
    for (const delimiter of DELIMITERS) {
      const cells = line.split(delimiter);
      const known = new Set(cells.map(kindOf).filter((kind) => kind !== undefined)).size;
      const isWider = index === best.index && known === best.known && cells.length > best.columns;
      if (known > best.known || isWider) best = { index, delimiter, known, columns: cells.length };
    }
  if (best.known > 0) return best;
  throw new BadRoster(
    `its first ${HEADER_LINES_MAX} lines have no header such as "name,id,email". ` +
      'Add one, or export the gradebook again while the language of the platform is English.',
  );
}

function parseRows(text: string, delimiter: string): TableRow[] {
  const rows: TableRow[] = [];
  const unclosed = (): BadRoster =>
    new BadRoster(
      `a quotation mark after line ${rows.at(-1)?.line ?? 0} is not closed, or is inside a cell. Correct it.`,
    );
  try {
    parse(text, {
      delimiter,
      record_delimiter: '\n',
      trim: delimiter !== '\t',
      relax_column_count: true,
      relax_quotes: true,
      on_record(record: string[], { lines }) {
        const cells = record.map(withoutTextMark);
        // The parser keeps the opening mark of a cell whose marks do not match. Such a cell may have swallowed rows.
        if (cells.some((cell) => /^"[^"]*\n/.test(cell))) throw unclosed();
        if (cells.some((cell) => cell !== '')) rows.push({ line: lines, cells });
        return null;
      },
    });
  } catch (error) {
    throw error instanceof CsvError ? unclosed() : error;
  }
  return rows;
}

/** Spreadsheets keep a cell as text if it is written as `="007"` or `'007`. */
function withoutTextMark(cell: string): string {
  return cell
    .trim()
    .replace(/^="(.*)"$/, '$1')
    .replace(/^'(?=[\d=+@-])/, '');
}

function fit({ line, cells }: TableRow, headers: readonly string[]): TableRow {
  if (cells.slice(headers.length).some((cell) => cell !== ''))
    throw new BadRoster(
      `line ${line} has ${cells.length} cells, but the header has ${headers.length}. ` +
        'If a name contains the separator, put it in quotation marks.',
    );
  return { line, cells: headers.map((_, i) => cells[i] ?? '') };
}
