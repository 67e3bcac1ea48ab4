/**
 * Goal: a user can type in the shell at any time.
 * Method: send key presses to a fake terminal that records its output.
 */
import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';

import { LineReader } from './line-reader';

// Override the environment variable TERM, because the terminal in which these tests run may not support line editing.
const { TERM } = process.env;
beforeAll(() => void (process.env.TERM = 'xterm'));
afterAll(() => void (process.env.TERM = TERM ?? ''));

const [CTRL_C, CTRL_D] = ['\x03', '\x04'];

/** A shell in which each command keeps running until `finish` is called. */
class TypedShell {
  readonly ran: string[] = [];
  readonly ended: Promise<boolean>;
  finish: () => void = () => undefined;
  private readonly keys = new PassThrough();
  private readonly terminal = new PassThrough();
  private written = '';

  constructor() {
    this.terminal.on('data', (chunk) => (this.written += String(chunk)));
    const reader = new LineReader({
      input: this.keys,
      terminal: this.terminal,
      history: ['earlier'],
      historyChanged: () => undefined,
      prompt: () => '> ',
      complete: () => Promise.resolve([[], '']),
      run: (line) => {
        this.ran.push(line);
        return new Promise((resolve) => (this.finish = () => resolve(() => Promise.resolve())));
      },
    });
    this.ended = reader.run();
  }

  async type(keys: string): Promise<void> {
    this.keys.write(keys);
    await settled();
  }

  async finishLine(): Promise<void> {
    this.finish();
    await settled();
  }

  get output(): string {
    return stripVTControlCharacters(this.written);
  }
}

/** Waits until all pending callbacks, except timers, have run. */
async function settled(): Promise<void> {
  for (let i = 0; i < 10; i++) await new Promise((resolve) => setImmediate(resolve));
}

test('what is typed while a line runs belongs to the next line, in order', async () => {
  const shell = new TypedShell();
  await shell.type('first\r');
  await shell.type('sec');
  await shell.finishLine();
  // Type one key at a time: several keys at once are treated as pasted text.
  for (const key of 'ond\r') await shell.type(key);
  expect(shell.ran).toEqual(['first', 'second']);
});

test('Ctrl-C discards the whole line, and says how to end the shell if there is none', async () => {
  const shell = new TypedShell();
  // Move the cursor into the middle of the line, and then press Ctrl-C.
  await shell.type(`wrong\x1b[D\x1b[D${CTRL_C}`);
  expect(shell.output).not.toContain('To end');
  await shell.type(CTRL_C);
  expect(shell.output).toContain('To end, type exit or press Ctrl-D.');
  await shell.type('right\r');
  expect(shell.ran).toEqual(['right']);
});

test('Ctrl-C ends the shell while a line runs, and Ctrl-D ends it at the prompt, on a line of its own', async () => {
  const interrupted = new TypedShell();
  await interrupted.type('long\r');
  await interrupted.type(CTRL_C);
  expect(await interrupted.ended).toBe(true);
  const closed = new TypedShell();
  await closed.type(CTRL_D);
  expect([await closed.ended, closed.output.endsWith('> \n')]).toEqual([false, true]);
});
