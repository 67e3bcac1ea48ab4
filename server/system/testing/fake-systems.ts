/** Fakes of Windows and macOS for tests on any machine. They behave as the documentation of Node describes. */
import { ChildProcess } from 'node:child_process';

import { System } from '#server/system/system';
import type { SystemCalls } from '#server/system/system-calls';

/** A machine without programs and files. */
export const NO_CALLS: SystemCalls = {
  run: () => undefined,
  read: () => undefined,
  list: () => undefined,
  kill: () => undefined,
};

export const WINDOWS = new System('win32', NO_CALLS);

/** @param ps what `ps` prints; `undefined` if it fails */
export function macos(ps: () => string | undefined, kill: SystemCalls['kill'] = NO_CALLS.kill): System {
  return new System('darwin', { ...NO_CALLS, run: (program) => (program === 'ps' ? ps() : undefined), kill });
}

/**
 * Makes `ChildProcess.kill` throw for SIGSTOP and SIGCONT, as it does on Windows.
 * @returns a function that restores the original method
 */
export function removePauseSignals(): () => void {
  const original = Object.getOwnPropertyDescriptor(ChildProcess.prototype, 'kill')!;
  ChildProcess.prototype.kill = function (this: ChildProcess, signal) {
    if (signal === 'SIGSTOP' || signal === 'SIGCONT')
      throw Object.assign(new TypeError(`Unknown signal: ${signal}`), { code: 'ERR_UNKNOWN_SIGNAL' });
    return (original.value as ChildProcess['kill']).call(this, signal);
  };
  return () => void Object.defineProperty(ChildProcess.prototype, 'kill', original);
}
