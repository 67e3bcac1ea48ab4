import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { isForeign, listNames, isOwnTest } from '#server/system/list-files';

/** Matches declared names: `export async function rawGet(`, `export const x =`, and the methods of classes. */
const DECLARED =
  /^(?:export (?:async )?(?:function\*?|const|let|class) (\w+)|\s+(?:public )?(?:async )?(\w+)\([^;]*\{$)/;

/**
 * Suggests a correction if given code calls a missing function whose name the solution may have misspelled. The type
 * check misses this, because it reads only the solution.
 *
 * @param called the name of the missing function
 * @param folders the folders of the solution
 * @returns `Did you mean rawGet instead of rawGett (…/raw-api.ts:27)?`, or `undefined`
 */
export function similarName(called: string, folders: readonly string[]): string | undefined {
  for (const file of [...new Set(folders)].flatMap(filesOf)) {
    const lines = decodeText(readFileSync(file)).split('\n');
    for (const [i, line] of lines.entries()) {
      const [, exported, method] = DECLARED.exec(line) ?? [];
      const name = exported ?? method;
      if (name !== undefined && isMisspelled(name, called))
        return `Did you mean ${called} instead of ${name} (${file}:${i + 1})?`;
    }
  }
  return undefined;
}

function filesOf(folder: string): readonly string[] {
  try {
    const names = listNames(folder);
    return names
      .filter((name) => name.endsWith('.ts') && !isOwnTest(name) && !isForeign(name))
      .map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** Whether the names differ by one missing, added or wrong letter, or by two swapped letters. Case is ignored. */
export function isMisspelled(name: string, correct: string): boolean {
  const [one, other] = [name.toLowerCase(), correct.toLowerCase()];
  if (name === correct || Math.abs(one.length - other.length) > 1) return false;
  let begin = 0;
  while (begin < one.length && one[begin] === other[begin]) begin++;
  const [rest, otherRest] = [one.slice(begin), other.slice(begin)];
  const isExchanged = rest[0] === otherRest[1] && rest[1] === otherRest[0] && rest.slice(2) === otherRest.slice(2);
  return (
    isExchanged || rest.slice(1) === otherRest.slice(1) || rest.slice(1) === otherRest || rest === otherRest.slice(1)
  );
}
