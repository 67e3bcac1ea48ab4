/** A browser's stack traces have the lines of the source, but the columns of the compiled code. */
import { placeBeforeSteps, readPrecompiled } from './javascript';
import { process } from './process';
import { type ColumnFinder, withSourceColumns } from './source-layout';

const PLACE = /(labs\/[\w./-]+\.ts):(\d+):(\d+)/g;

/**
 * Corrects the columns in all texts of a worker's answer, so that a message, its story and its trace agree. Only the
 * worker can do this, because it may have instrumented the code.
 */
export function withCorrectColumns<Answer>(answer: Answer): Answer {
  return mapTexts(answer, columnCorrector());
}

function mapTexts<Data>(data: Data, change: (text: string) => string): Data {
  if (typeof data === 'string') return change(data) as Data;
  const map = <Value>(value: Value): Value => mapTexts(value, change);
  if (Array.isArray(data)) return data.map(map) as Data;
  if (typeof data !== 'object' || data === null || Object.getPrototypeOf(data) !== Object.prototype) return data;
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, map(value as unknown)])) as Data;
}

/** Returns a function that corrects the columns in a text, and removes those that are unknown. */
function columnCorrector(): (message: string) => string {
  const known = new Map<string, ColumnFinder | undefined>();
  return (message) =>
    message.replace(PLACE, (place, path: string, line: string, column: string) => {
      if (!known.has(path)) known.set(path, columnsOf(`${process.cwd()}/${path}`));
      const columns = known.get(path);
      if (columns === undefined) return place;
      const found = columns({ line: Number(line), column: Number(column) - 1 });
      return found === undefined ? `${path}:${line}` : `${path}:${line}:${found + 1}`;
    });
}

/** `undefined` for a stub, and for a file with a syntax error, whose message already has the column of the source. */
function columnsOf(path: string): ColumnFinder | undefined {
  const file = readPrecompiled(path);
  if (file === null || 'error' in file) return undefined;
  try {
    const { sourceColumnAt } = withSourceColumns(file.code);
    return (place) => sourceColumnAt(placeBeforeSteps(path, place));
  } catch {
    return undefined;
  }
}
