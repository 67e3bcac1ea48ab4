/**
 * Shows on standard error what a slow command is doing. A terminal gets a status line whenever it has been silent for a
 * second. A log gets a plain line after ten seconds of silence, so a short command writes nothing into it.
 */
import { fstatSync } from 'node:fs';

import { canRedraw } from '#grader/output/terminal';
import { visibleText } from '#kit/visible-text';

import { StatusLine } from './status-line';

/** Shows an activity. */
interface Display {
  /** @param text `undefined` if there is no activity */
  show(text: string | undefined): void;
  /** Is called before other output is written to the same place. */
  makeRoom(endsLine: boolean): void;
}

interface Activity {
  readonly text: string;
  readonly isLogged: boolean;
}

const COUNT_MS = 100;

let isEnabled = false;
let display: Display | undefined;
let current: Activity | undefined;
/** Is shown while there is no other activity. */
let fallback: (Activity & { readonly endsAtOutput: boolean }) | undefined;

/** Without this call nothing is shown, so the code of a command is silent in tests and in other programs. */
export function enableProgress(): void {
  isEnabled = true;
}

/**
 * Says what the command does from now on, until the next activity or the end of the command. The command may print as
 * usual meanwhile.
 *
 * @param text such as `Rendering the pages: 12 of 70`
 */
export function showProgress(text: string): void {
  begin({ text, isLogged: true });
}

let countedAtMs = -Infinity;

/** Like `showProgress`, and cheap enough to be called for each item of a long loop: `Exporting: 12,000 entries`. */
export function showCount(activity: string, count: number, unit: string, total?: number): void {
  const nowMs = performance.now();
  if (nowMs - countedAtMs < COUNT_MS && current?.text.startsWith(activity) === true) return;
  countedAtMs = nowMs;
  const numbers = [count, total ?? []].flat().map((number) => String(number).replace(/\B(?=(?:\d{3})+$)/g, ','));
  showProgress(`${activity}: ${numbers.join(' of ')} ${unit}`);
}

/** Like `showProgress`, if the command prints lines for a log itself. */
export function showInTerminal(text: string): void {
  begin({ text, isLogged: false });
}

/** A terminal shows that the command runs whenever it names no activity. */
export function showRunning(command: string, { endsAtOutput = false } = {}): void {
  fallback = { text: `Running typekv ${command}`, isLogged: false, endsAtOutput };
  begin(current);
}

/** Call it before the command waits for its user, or lets another program use the terminal. */
export function hideProgress(): void {
  fallback = undefined;
  begin(undefined);
}

/** Runs `work`, which may show activities, and then returns to the activity from before. */
export async function asStep<Result>(work: () => Result | Promise<Result>): Promise<Result> {
  const before = current;
  try {
    return await work();
  } finally {
    begin(before);
  }
}

function begin(activity: Activity | undefined): void {
  current = activity;
  const { text, isLogged = false } = activity ?? fallback ?? {};
  const isShown = isEnabled && text !== undefined && (isLogged || canRedraw(process.stderr));
  if (isShown) (display ??= openDisplay()).show(visibleText(text).replace(/\s+/g, ' '));
  else display?.show(undefined);
}

function openDisplay(): Display {
  const opened = canRedraw(process.stderr) ? new StatusLine(process.stderr) : new LogLines();
  for (const stream of process.stdout.isTTY || isOneFile() ? [process.stdout, process.stderr] : [process.stderr]) {
    const write = stream.write.bind(stream) as (...parameters: unknown[]) => boolean;
    stream.write = (chunk: string | Uint8Array, ...others: unknown[]): boolean => {
      if (fallback?.endsAtOutput === true) {
        fallback = undefined;
        begin(current);
      }
      if (chunk.length > 0) opened.makeRoom(chunk.at(-1) === '\n' || chunk.at(-1) === 0x0a);
      return write(chunk, ...others);
    };
  }
  return opened;
}

/** Whether standard output and standard error are the same file or pipe, as after `2>&1`. */
function isOneFile(): boolean {
  const [out, error] = [fstatSync(1), fstatSync(2)];
  return out.ino !== 0 && out.ino === error.ino && out.dev === error.dev;
}

const LOG_QUIET_MS = 10_000;
const LOG_LOOK_MS = 1000;

/** The display of a log. If the event loop is blocked, a line comes with the next change of the activity. */
class LogLines implements Display {
  private text: string | undefined;
  private begunAtMs = 0;
  private outputAtMs = 0;
  private isLineOpen = false;

  constructor() {
    setInterval(() => this.writeIfDue(), LOG_LOOK_MS).unref();
  }

  show(text: string | undefined): void {
    if (this.text === undefined) this.begunAtMs = Date.now();
    this.text = text;
    this.writeIfDue();
  }

  makeRoom(endsLine: boolean): void {
    [this.outputAtMs, this.isLineOpen] = [Date.now(), !endsLine];
  }

  private writeIfDue(): void {
    const nowMs = Date.now();
    // The pauses grow, so that hours of work do not fill the log.
    const pauseMs = Math.max(LOG_QUIET_MS, (nowMs - this.begunAtMs) / 10);
    const isDue = nowMs - Math.max(this.begunAtMs, this.outputAtMs) >= pauseMs;
    if (this.text !== undefined && isDue && !this.isLineOpen)
      process.stderr.write(`${this.text} ... ${Math.floor((nowMs - this.begunAtMs) / 1000)} s\n`);
  }
}
