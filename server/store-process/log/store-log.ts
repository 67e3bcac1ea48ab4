import { closeSync, fstatSync, openSync, renameSync, writeSync } from 'node:fs';
import { visibleText, visibleTexts } from '#kit/visible-text';

/** The levels, the most important first. */
export const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
export const LOG_FORMATS = ['text', 'json'] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

/** What an event is about. `undefined` is left out. */
export type LogFields = Readonly<Record<string, string | number | readonly number[] | undefined>>;

/** Where a store notes what happens. It never throws. */
export interface Log {
  /** @param event says what happened, always in the same words: programs search for it */
  write(level: LogLevel, event: string, fields?: LogFields): void;
}

export interface LogOptions {
  readonly file: string;
  /** Less important events are left out. */
  readonly level: LogLevel;
  readonly format: LogFormat;
}

/** A file of this size becomes `FILE.1`, and the `FILE.1` before it is deleted. */
const FILE_BYTES_MAX = 10 * 1024 * 1024;

/** A log in a file, with one line per event. */
export class StoreLog implements Log {
  private descriptor: number | undefined;
  private bytes = 0;

  /** @param fields are in every event */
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
      // A full disk must not stop the store here. Its next write of data says so.
    }
  }

  private open(next: number): void {
    const { file } = this.options;
    if (this.descriptor !== undefined) closeSync(this.descriptor);
    // The log has keys, so only this user can read it.
    this.descriptor = openSync(file, 'a', 0o600);
    this.bytes = fstatSync(this.descriptor).size;
    if (this.bytes === 0 || this.bytes + next <= this.bytesMax) return;
    closeSync(this.descriptor);
    this.descriptor = undefined;
    renameSync(file, `${file}.1`);
    this.descriptor = openSync(file, 'a', 0o600);
    this.bytes = 0;
  }
}

function jsonLine(content: object): string {
  return JSON.stringify(visibleTexts(content));
}

/** A text with spaces is in quotes, and a line break in it is `\n`: one event has one line. */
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
