/** A browser's stack traces have the lines of the source, but the columns of the compiled code. */
import type { Precompiled } from '#cli/debug/precompiled';

import { placesBeforeEvaluation, readPrecompiled } from './javascript';
import { process } from './process';
import { type ColumnFinder, withSourceColumns } from './source-layout';

const PLACE = /(labs\/[\w./-]+\.ts):(\d+):(\d+)/g;

/**
 * Returns a function that corrects the columns in a failure's message, and removes those that are unknown. It reads
 * each file once, so it serves only one version of the code.
 */
export function columnCorrector(): (message: string) => string {
  const known = new Map<string, ColumnFinder | undefined>();
  return (message) =>
    message.replace(PLACE, (place, path: string, line: string, column: string) => {
      if (!known.has(path)) known.set(path, columnsOf(readPrecompiled(`${process.cwd()}/${path}`)));
      const columns = known.get(path);
      if (columns === undefined) return place;
      const found = columns({ line: Number(line), column: Number(column) - 1 });
      return found === undefined ? `${path}:${line}` : `${path}:${line}:${found + 1}`;
    });
}

/** `undefined` for a stub, and for a file with a syntax error, whose message already has the column of the source. */
function columnsOf(file: Precompiled): ColumnFinder | undefined {
  if (file === null || 'error' in file) return undefined;
  try {
    const { text, sourceColumnAt } = withSourceColumns(file.code);
    const toCompiled = placesBeforeEvaluation(text);
    return (place) => sourceColumnAt(toCompiled(place));
  } catch {
    return undefined;
  }
}
