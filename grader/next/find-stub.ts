import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { isForeign } from '#harness/workers/loader/similar-names';
import { decodeText } from '#kit/decode-text';

/** A stub in a file of a solution. */
export interface StubPlace {
  /** The function's name, for example `StandaloneStorage.write`. */
  readonly name: string;
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
}

/**
 * Finds the stub that a failure names.
 * @param message `not implemented yet: lab1: StandaloneStorage.write`
 */
export function findStub(message: string, folders: readonly string[]): StubPlace | undefined {
  const [, what, name] = /^not implemented yet: (\w+: ([\w.]+))/.exec(message) ?? [];
  if (what === undefined || name === undefined) return undefined;
  for (const folder of folders.filter(existsSync)) {
    for (const file of filesIn(folder)) {
      const at = linesOf(file).findIndex((line) => line.includes(`NotImplemented('${what}')`));
      if (at >= 0) return { name, file, line: at + 1 };
    }
  }
  return undefined;
}

/** Whether a function in the folder of a part is still a stub. */
export function hasStubs(folder: string): boolean {
  return filesIn(folder).some((file) => linesOf(file).some((line) => /^\s*throw new NotImplemented\('/.test(line)));
}

function filesIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.ts') && !isForeign(name));
  return names.sort().map((name) => join(folder, name));
}

function linesOf(file: string): string[] {
  return decodeText(readFileSync(file)).split('\n');
}
