import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { hasContract } from '#grader/catalogue/contracts';
import { loadTool } from '#harness/workers/loader/load-tool';
import { decodeText } from '#kit/decode-text';
import { isForeign, listNames, isOwnTest } from '#server/system/list-files';

/** Matches declared names: `export async function rawGet(`, `export const x =`, and the methods of classes. */
const DECLARED =
  /^(?:export (?:async )?(?:function\*?|const|let|class) (\w+)|\s+(?:public )?(?:async )?(\w+)\([^;]*\{$)/;

export interface Misspelling {
  /** Which of the two names is wrong. */
  readonly of: 'call' | 'declaration';
  /** `Did you mean rawGet instead of rawGett (…/raw-api.ts:27)?` */
  readonly advice: string;
}

/**
 * Suggests a correction if a missing function is called, and the solution declares a similar name. The type check
 * misses a call of given code, because it reads only the solution.
 *
 * @param called the name of the missing function
 * @param folders the folders of the solution
 * @param isOwnCall whether the solution has made the call. Then the call is wrong, unless the course requires its name
 */
export function misspelling(
  called: string,
  folders: readonly string[],
  { isOwnCall }: { readonly isOwnCall: boolean },
): Misspelling | undefined {
  const similar = findSimilar(called, folders);
  if (similar === undefined) return undefined;
  if (isOwnCall && !loadTool(() => hasContract(called)))
    return { of: 'call', advice: `Did you mean ${similar.name} instead of ${called}?` };
  return { of: 'declaration', advice: `Did you mean ${called} instead of ${similar.name} (${similar.place})?` };
}

function findSimilar(called: string, folders: readonly string[]): Record<'name' | 'place', string> | undefined {
  for (const file of [...new Set(folders)].flatMap(filesOf)) {
    const lines = decodeText(readFileSync(file)).split('\n');
    for (const [i, line] of lines.entries()) {
      const [, exported, method] = DECLARED.exec(line) ?? [];
      const name = exported ?? method;
      if (name !== undefined && isMisspelled(name, called)) return { name, place: `${file}:${i + 1}` };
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
