import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';

/**
 * The system calls that `System` uses. None of them throws, because a process can end at any moment, and a program may
 * not be installed.
 */
export interface SystemCalls {
  /** The output of a program; `undefined` if it is not installed, or has failed. */
  run(program: string, words: readonly string[]): string | undefined;
  /** `undefined` if the file cannot be read. */
  read(file: string): string | undefined;
  /** The names in a folder; `undefined` if it cannot be read. */
  list(folder: string): readonly string[] | undefined;
  /** Sends SIGKILL. A negative id names a process group. */
  kill(id: number): void;
}

/**
 * The timeout for running a program, in milliseconds. The call blocks the event loop, but the programs normally finish
 * within milliseconds.
 */
const RUN_MS_MAX = 10_000;

export const SYSTEM_CALLS: SystemCalls = {
  run(program, words) {
    const { status, stdout } = spawnSync(program, words, { encoding: 'utf8', timeout: RUN_MS_MAX });
    return status === 0 ? stdout : undefined;
  },
  read: (file) => attempt(() => readFileSync(file, 'utf8')),
  list: (folder) => attempt(() => readdirSync(folder)),
  kill: (id) => void attempt(() => process.kill(id, 'SIGKILL')),
};

function attempt<Result>(call: () => Result): Result | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}
