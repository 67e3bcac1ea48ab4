import { closeSync, fstatSync, openSync, renameSync, writeSync } from 'node:fs';
import { PRIVATE_FILE_MODE, restrictToOwner } from '#server/system/private-files';
import { visibleText, visibleTexts } from '#kit/visible-text';

/** The levels, the most important first. */
export const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
export const LOG_FORMATS = ['text', 'json'] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

/** The structured fields of a log event. Fields that are `undefined` are omitted. */
export type LogFields = Readonly<Record<string, string | number | readonly number[] | undefined>>;

/** A store's log of events. Writing to it never throws. */
export interface Log {
  /** @param event a fixed text that names the event. Keep it stable, because programs search for it */
  write(level: LogLevel, event: string, fields?: LogFields): void;
}

export interface LogOptions {
  readonly file: string;
  /** The minimum level. Less important events are dropped. */
  readonly level: LogLevel;
  readonly format: LogFormat;
}

/** The size at which the log is rotated: the file is renamed to `FILE.1`, which replaces the previous one. */
const FILE_BYTES_MAX = 10 * 1024 * 1024;

/** A log in a file, with one line per event. */
export class StoreLog implements Log {
  private descriptor: number | undefined;
  private bytes = 0;

  /** @param fields added to every event */
  constructor(
    private readonly options: LogOptions,
    private readonly fields: LogFields,
    private readonly bytesMax = FILE_BYTES_MAX,
  ) {}

  write(level: LogLevel, event: string, fields: LogFields = {}): void {
    const { format, level: least } = this.options;
    if (LOG_LEVELS.indexOf(level) > LOG_LEVELS.indexOf(least)) return;
    const time = new Date().toISOString();
    const all = { ...this.fields, ...fields };
    this.append(format === 'json' ? jsonLine({ time, level, event, ...all }) : textLine(time, level, event, all));
  }

  private append(line: string): void {
    const content = Buffer.from(`${line}\n`);
    try {
      if (this.descriptor === undefined || this.bytes + content.length > this.bytesMax) this.open(content.length);
      this.bytes += writeSync(this.descriptor!, content);
    } catch {
      // Ignore the error: a failure to log must not stop the store. If the disk is full, the next write of data reports
      // it.
    }
  }

  private open(next: number): void {
    const { file } = this.options;
    if (this.descriptor !== undefined) closeSync(this.descriptor);
    // The log contains users' keys, so only the owner may read it.
    this.descriptor = openSync(file, 'a', PRIVATE_FILE_MODE);
    restrictToOwner(this.descriptor);
    this.bytes = fstatSync(this.descriptor).size;
    if (this.bytes === 0 || this.bytes + next <= this.bytesMax) return;
    closeSync(this.descriptor);
    this.descriptor = undefined;
    renameSync(file, `${file}.1`);
    this.descriptor = openSync(file, 'a', PRIVATE_FILE_MODE);
    this.bytes = 0;
  }
}

function jsonLine(content: object): string {
  return JSON.stringify(visibleTexts(content));
}

/** Formats an event as one line. Values with spaces are quoted, and line breaks in them are escaped. */
function textLine(time: string, level: LogLevel, event: string, fields: LogFields): string {
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${valueText(value)}`],
  );
  return [time, level.padEnd(5), event, ...pairs].join(' ');
}

function valueText(value: NonNullable<LogFields[string]>): string {
  if (typeof value !== 'string') return String(value);
  const text = visibleText(value);
  return /^[^\s"=]+$/.test(text) ? text : JSON.stringify(text);
}
