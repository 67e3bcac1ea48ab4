/** Reads the keys of `next --watch`, and does what the terminal would do for Ctrl-C and Ctrl-Z. */
import { type Key as Keypress, emitKeypressEvents } from 'node:readline';

import { EXIT, type ExitCode } from '#cli/exit-codes';

import { KEYS, type Key } from './watch-screen';

export interface KeyListener {
  /** Gets the keys of the watch, except for `q`. */
  readonly press: (key: Key) => void;
  readonly quit: (exitCode: ExitCode) => void;
  /** The shell is about to get the terminal. */
  readonly suspend: () => void;
  /** The watch has the terminal again. */
  readonly resume: () => void;
}

/** Keeps the terminal in raw mode until `close`. The standard input must be a terminal. */
export class WatchKeyboard {
  private isClosed = false;

  constructor(private readonly listener: KeyListener) {
    const { stdin } = process;
    const interrupt = (): void => listener.quit(EXIT.interrupted);
    emitKeypressEvents(stdin);
    stdin.setRawMode(true).on('keypress', (_, key: Keypress) => this.press(key));
    stdin.on('end', interrupt).on('error', interrupt);
    process.on('SIGCONT', () => this.resume());
  }

  close(): void {
    this.isClosed = true;
    process.stdin.setRawMode(false).pause();
  }

  private press({ name = '', ctrl = false, meta = false }: Keypress): void {
    // In raw mode, the terminal sends Ctrl-C and Ctrl-Z as keys instead of signals.
    if (ctrl && name === 'c') return this.listener.quit(EXIT.interrupted);
    if (ctrl && name === 'z' && process.platform !== 'win32') return this.suspend();
    if (name === 'q' || (ctrl && name === 'd')) return this.listener.quit(EXIT.pass);
    if (ctrl || meta || !Object.hasOwn(KEYS, name)) return;
    this.listener.press(name as Key);
  }

  /** Stops the whole process group, as the terminal would: the shell waits for `npx`, and not for this process. */
  private suspend(): void {
    this.listener.suspend();
    process.stdin.setRawMode(false);
    process.kill(0, 'SIGTSTP');
    // The system ignores this signal if there is no shell that could resume the job.
    process.stdin.setRawMode(true);
  }

  /** The shell has changed the terminal's mode, but Node sets a mode only if it differs from the last one it set. */
  private resume(): void {
    if (this.isClosed) return;
    process.stdin.setRawMode(false).setRawMode(true);
    this.listener.resume();
  }
}
