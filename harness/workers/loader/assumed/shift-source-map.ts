import { decode, encode } from '@jridgewell/sourcemap-codec';

import type { Insertion } from '#harness/workers/loader/syntax-tree';

/**
 * The `mappings` of a source map after texts without line breaks were inserted into the compiled code. A text belongs
 * to the code that follows it.
 */
export function shiftMappings(mappings: string, code: string, insertions: readonly Insertion[]): string {
  const lines = decode(mappings);
  const sorted = insertions.toSorted((left, right) => left.at - right.at);
  let [lineStart, next] = [0, 0];
  for (const segments of lines) {
    while (next < sorted.length && sorted[next]!.at < lineStart) next++;
    let shift = 0;
    for (const segment of segments) {
      while (next < sorted.length && sorted[next]!.at < lineStart + segment[0]) shift += sorted[next++]!.text.length;
      segment[0] += shift;
    }
    lineStart = code.indexOf('\n', lineStart) + 1;
  }
  return encode(lines);
}
