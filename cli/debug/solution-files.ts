import { join } from 'node:path';

import { readUserText } from '#grader/user-text';
import { decodeText } from '#kit/decode-text';
import { treeFiles } from '#server/system/list-files';

/** The entries of `sql/` that a simulated SQL node loads. */
const SQL_NODE_SOURCES = [
  'catalogue',
  'coprocessor',
  'rows',
  'values',
  'limits/work.ts',
  'parser/raw-bytes.ts',
  'parser/steps.ts',
  'expressions/json/json-text.ts',
];

/** The entries of `sql/` that need Node's APIs, and so never run in a simulation. */
const NEVER_SIMULATED = ['protocol', 'server.ts', 'testing'];

/**
 * The files that are not sources. A `*.spec.ts` is a source, because a solution can import it as a specification.
 * Stored results have a hash of an own lab's sources, so a change of this pattern would make them look outdated.
 */
const TEST = /\.(?:test|bench)\.ts$/;

/**
 * Reads the TypeScript files of a folder, except tests. Returns their texts by path; the paths are relative to `folder`
 * and use `/`.
 *
 * @throws UsageError if `decode` refuses a file
 */
export function sourcesIn(folder: string, decode = decodeText): Readonly<Record<string, string>> {
  const sources = treeFiles(folder).filter((path) => path.endsWith('.ts') && !TEST.test(path));
  const read = (file: string): string => readUserText(file, file, decode);
  return Object.fromEntries(sources.map((path) => [path, read(join(folder, path))]));
}

/**
 * The given code that stores and SQL nodes load in a simulation: path in the repository → text.
 *
 * @param runsStatements whether SQL nodes parse and execute statements, as in the production suite
 */
export function givenSources(root: string, runsStatements = false): Readonly<Record<string, string>> {
  const chosen = (folder: string, isChosen: (path: string) => boolean): Readonly<Record<string, string>> => {
    const all = Object.entries(sourcesIn(join(root, folder)));
    return below(folder, Object.fromEntries(all.filter(([path]) => isChosen(path))));
  };
  const isIn = (entries: readonly string[], path: string): boolean =>
    entries.some((entry) => path === entry || path.startsWith(`${entry}/`));
  const isLoaded = (path: string): boolean =>
    runsStatements ? !isIn(NEVER_SIMULATED, path) : isIn(SQL_NODE_SOURCES, path);
  return { ...chosen('cluster', () => true), ...chosen('sql', isLoaded) };
}

/** Prefixes each path with the folder's name. */
export function below(folder: string, files: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
}
