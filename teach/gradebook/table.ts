/** Reads a table from a text file, as a platform or a spreadsheet has saved it. */
import { CsvError, parse } from 'csv-parse/sync';

import { NotText, decodeExactly } from '#kit/decode-text';

import { HEADER_LINES_MAX, findHeader, kindOf, platformSpelling } from './headers';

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
}

/** A file that cannot be a roster. The message says why and what to do, but does not name the file. */
export class BadRoster extends Error {
  override readonly name = 'BadRoster';
}

/** @throws BadRoster */
export function readTable(bytes: Uint8Array): Table {
  const lines = decode(bytes).split('\n');
  const found = findHeader(lines, kindOf);
  if (found === undefined)
    throw new BadRoster(
      `its first ${HEADER_LINES_MAX} lines have no header such as "name,id,email". ` +
        'Add one, or export the gradebook again while the language of the platform is English.',
    );
  const { index, delimiter } = found;
  // The lines above the header become empty, so that the parser counts lines as an editor does.
  const [header, ...rows] = parseRows('\n'.repeat(index) + lines.slice(index).join('\n'), delimiter);
  const headers = header!.cells;
  const isHeader = ({ cells }: TableRow): boolean => headers.every((name, i) => name === (cells[i] ?? ''));
  const body = rows.filter((row) => !isHeader(row)).map((row) => fit(row, headers));
  return { headers: headers.map(platformSpelling), rows: body };
}

function decode(bytes: Uint8Array): string {
  const start = Buffer.from(bytes.subarray(0, 4)).toString('hex');
  if (start === '504b0304' || start === 'd0cf11e0')
    throw new BadRoster('this is a workbook (.xlsx, .xls, .ods) or an archive. Save the table as "CSV UTF-8".');
  try {
    return decodeExactly(bytes);
  } catch (error) {
    throw error instanceof NotText ? new BadRoster(`${error.message}. In a spreadsheet, choose "CSV UTF-8".`) : error;
  }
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
