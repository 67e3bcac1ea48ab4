/** A browser's stack traces have the lines of the source, but the columns of the compiled code. */
import { sourceColumns } from '#browser/host/source-layout';

import type { GradeRequest } from './interface';

const PLACE = /labs\/([\w./-]+\.ts):(\d+):(\d+)/g;

/** Returns a function that corrects the columns in a failure's message, and removes those that are unknown. */
export function columnCorrector(precompiled: GradeRequest['precompiled']): (message: string) => string {
  const known = new Map<string, ReturnType<typeof columnsOf>>();
  return (message) =>
    message.replace(PLACE, (place, path: string, line: string, column: string) => {
      if (!known.has(path)) known.set(path, columnsOf(precompiled[path]));
      const columns = known.get(path);
      if (columns === undefined) return place;
      const found = columns({ line: Number(line), column: Number(column) - 1 });
      return found === undefined ? `labs/${path}:${line}` : `labs/${path}:${line}:${found + 1}`;
    });
}

/** `undefined` for a stub, and for a file with a syntax error, whose message already has the column of the source. */
function columnsOf(
  file: GradeRequest['precompiled'][string] | undefined,
): ReturnType<typeof sourceColumns> | undefined {
  if (file === undefined || file === null || 'error' in file) return undefined;
  try {
    return sourceColumns(file.code);
  } catch {
    return undefined;
  }
}
