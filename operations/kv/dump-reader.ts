import { UsageError } from '#grader/usage-error';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';

import { type DumpEntry, type DumpHeader, type EntryLine, checksumOf, parseDumpLine } from './dump-format';
import { ExportedSchema } from './exported-schema';
import { type Line, linesOf, decodeLine } from './text-lines';

export interface NumberedEntry {
  readonly entry: DumpEntry;
  readonly line: number;
}

/** JSON has no unescaped CR inside a text, so this is the border between two lines. */
const CR_BETWEEN_OBJECTS = /\}\r+\{/;

/** Reads the lines of an export in order, and checks that none is damaged, missing or repeated. */
export class DumpReader {
  header: DumpHeader | undefined;
  /** The numbers of entries and of lines so far. Empty lines count as lines. */
  entries = 0;
  lines = 0;
  /** Whether the export's last line was read. */
  isComplete = false;
  private previous: DumpEntry | undefined;
  private schema: ExportedSchema | undefined;

  /**
   * The entries of a whole export, each with the number of its line. A schema in parts comes as one entry, with the
   * line of its last part.
   * @throws UsageError at the first line that is wrong, or if the export is not complete
   */
  async *read(source: AsyncIterable<Uint8Array>): AsyncGenerator<NumberedEntry> {
    for await (const line of linesOf(source)) {
      const before = this.schema?.value;
      const entry = this.take(line);
      const value = this.schema?.value;
      if (value !== before) yield { entry: { space: 'schema', key: EMPTY_BYTES, value: value! }, line: line.number };
      else if (entry !== undefined && entry.space !== 'schema') yield { entry, line: line.number };
    }
    if (this.header === undefined) throw new UsageError('the input is empty');
    if (!this.isComplete)
      throw new UsageError(`the input ends after line ${this.lines}, without the last line of an export: it is cut`);
  }

  /**
   * Reads the next line.
   * @returns its entry, if it has one
   * @throws UsageError if the line is wrong
   */
  take(line: Line): DumpEntry | undefined {
    this.lines = line.number;
    let text = '';
    try {
      text = decodeLine(line);
      return text.trim() === '' ? undefined : this.takeText(text);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      if (CR_BETWEEN_OBJECTS.test(text))
        throw new UsageError(`line ${line.number} ends with CR alone. Save the file with LF or CRLF as its line ends`);
      const cut = line.isEnded || this.isComplete ? '' : '. The input ends in this line, so it may be cut';
      throw new UsageError(`line ${line.number} cannot be read: ${error.message}${cut}`);
    }
  }

  private takeText(text: string): DumpEntry | undefined {
    if (this.isComplete) throw new UsageError('it comes after the last line of the export');
    const line = parseDumpLine(text);
    if ((this.header === undefined) !== (line.kind === 'header'))
      throw new UsageError(this.header ? 'it is a second first line' : 'it is not the first line of an export');
    if (line.kind === 'entry') return this.takeEntry(line);
    this.schema?.checkComplete();
    if (line.kind === 'header') this.header = line;
    else if (line.entries === this.entries) this.isComplete = true;
    else
      throw new UsageError(
        `it says that the export has ${quantity(line.entries, 'entry', 'entries')}, and the lines before it have ` +
          `${this.entries}: a line is ${line.entries > this.entries ? 'missing' : 'repeated or was added'}`,
      );
    return undefined;
  }

  private takeEntry(line: EntryLine): DumpEntry {
    const { entry } = line;
    if (this.header!.typekv > 1) this.checkPlace(line);
    else this.checkFirstVersion(line);
    this.checkSchema(entry);
    this.entries++;
    return (this.previous = entry);
  }

  private checkSchema(entry: DumpEntry): void {
    if (entry.space === 'schema' && this.entries === 0) this.schema = new ExportedSchema(entry.value);
    else if (entry.space === 'schema' && this.previous?.space === 'schema') this.schema!.addPart(entry);
    else if (entry.space === 'schema' || (entry.space === 'sql' && this.schema === undefined))
      throw new UsageError('the schema of SQL must be the first entry');
    else this.schema?.checkComplete();
  }

  private checkPlace({ entry, number, crc }: EntryLine): void {
    if (typeof number !== 'number' || crc !== checksumOf(this.header!, number, entry))
      throw new UsageError(`its checksum is wrong: it ${this.entries === 0 ? 'or the first line ' : ''}was changed`);
    const expected = this.entries + 1;
    if (number !== expected)
      throw new UsageError(
        `it has entry ${number} instead of entry ${expected}: ` +
          (number > expected ? 'a line before it is missing' : 'it is repeated'),
      );
  }

  private checkFirstVersion({ entry, number, crc }: EntryLine): void {
    if (number !== undefined || crc !== undefined || entry.space !== undefined)
      throw new UsageError('version 1 of the format has no fields "n", "crc" and "space"');
    const { previous } = this;
    if (previous !== undefined && previous.cf === entry.cf && equalBytes(previous.key, entry.key))
      throw new UsageError('it repeats the key of the entry before it');
  }
}
