import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { below, sourcesIn } from '#cli/debug/solution-files';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

/** Matches TypeScript's declaration files for the language itself, without those for the DOM. */
const LANGUAGE = /^lib\.(?:es\d+(?:\..+)?|decorators(?:\.legacy)?)\.d\.ts$/;

/**
 * The files that the compiler needs to type-check a solution: TypeScript's standard library declarations, and the given
 * code in `kit/`.
 */
export function typeFiles(): Readonly<Record<string, string>> {
  const folder = dirname(require.resolve('typescript'));
  const library = readdirSync(folder).filter((name) => LANGUAGE.test(name));
  return {
    ...Object.fromEntries(library.map((name) => [name, decodeText(readFileSync(join(folder, name)))])),
    ...below('kit', sourcesIn(join(PROJECT_ROOT, 'kit'))),
  };
}
