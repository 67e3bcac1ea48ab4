import { type Interface, clearLine, createInterface, cursorTo } from 'node:readline';

export interface LineReaderOptions {
  readonly input: NodeJS.ReadableStream;
  /** The terminal in which a person types the lines; `undefined` if they come from a pipe. */
  readonly terminal: NodeJS.WritableStream | undefined;
  /** The lines from earlier sessions, newest first. */
  readonly history: string[];
  historyChanged(history: readonly string[]): void;
  prompt(): string;
  complete(line: string): Promise<[string[], string]>;
  /** Runs a line. @returns a function that prints the result */
  run(line: string): Promise<() => Promise<void>>;
}

const HISTORY_LINES = 1_000;

const IS_EXIT = /^\s*(?:exit|quit)\s*$/;

/** Runs input lines sequentially, until `exit` or the end of the input. The user can type ahead meanwhile. */
export class LineReader {
  private readonly lines: Interface;
  /** Stops waiting for the line that is currently running. */
  private interrupt: (() => void) | undefined;

  constructor(private readonly options: LineReaderOptions) {
    const { input, terminal, history } = options;
    this.lines = createInterface({
      input,
      ...(terminal && { output: terminal, terminal: true, history, historySize: HISTORY_LINES }),
      completer: (line: string, done: (error: null, result: [string[], string]) => void) =>
        void options.complete(line).then((result) => done(null, result)),
    });
    this.lines.on('history', (lines) => options.historyChanged(lines));
    this.lines.on('SIGINT', () => this.interrupted());
  }

  /**
   * Runs the input lines until `exit` or the end of the input.
   * @returns whether the user pressed Ctrl-C while a line was running, which also ends the loop
   */
  async run(): Promise<boolean> {
    const { terminal } = this.options;
    this.prompt();
    for await (const line of this.lines) {
      if (IS_EXIT.test(line)) return this.end(false);
      const print = await this.untilInterrupted(this.options.run(line));
      // If the user has typed ahead, erase that text before the result is printed. The next prompt shows it again.
      if (terminal && this.lines.line !== '') {
        cursorTo(terminal, 0);
        clearLine(terminal, 0);
      }
      if (print === undefined) return this.end(true);
      await print();
      this.prompt();
    }
    // After Ctrl-D, the cursor is still on the prompt's line.
    terminal?.write('\n');
    return false;
  }

  private end(wasInterrupted: boolean): boolean {
    this.lines.close();
    return wasInterrupted;
  }

  private async untilInterrupted<Result>(result: Promise<Result>): Promise<Result | undefined> {
    const interrupted = new Promise<undefined>((resolve) => (this.interrupt = () => resolve(undefined)));
    try {
      return await Promise.race([result, interrupted]);
    } finally {
      this.interrupt = undefined;
    }
  }

  /** Ctrl-C discards the line that is being typed, as in other shells. */
  private interrupted(): void {
    if (this.interrupt !== undefined) return this.interrupt();
    if (this.lines.line === '') this.options.terminal?.write('\nTo end, type exit or press Ctrl-D.\n');
    this.lines.write(null, { ctrl: true, name: 'e' });
    this.lines.write(null, { ctrl: true, name: 'u' });
    this.prompt();
  }

  private prompt(): void {
    if (this.options.terminal === undefined) return;
    this.lines.setPrompt(this.options.prompt());
    // Preserve the cursor position. Otherwise, the rest of a typed-ahead line would be inserted before its beginning.
    this.lines.prompt(true);
  }
}
