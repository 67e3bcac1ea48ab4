/** Reads a student's own test file with the helpers that it imports. */
import { existsSync, statSync } from 'node:fs';
import { dirname, posix, resolve } from 'node:path';

import { pathsOfImport } from '#grader/catalogue/load-extra-tests';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';
import { loadCompiler } from '#harness/typescript/load-compiler';
import { decodeText } from '#kit/decode-text';
import { isOwnTest } from '#server/system/list-files';

interface Source {
  /** The path in a project, under which the grader loads the file: `labs/lab2b/x.test.ts`. */
  readonly path: string;
  /** The absolute path on this machine. */
  readonly file: string;
}

/**
 * The texts of a test file and of the files that it imports, by `path`. Files of the solution are left out.
 * @throws UsageError if a file is missing or cannot be decoded
 */
export function readTestSources(test: Source): Record<string, string> {
  const texts = new Map([[test.path, readUserText(test.file)]]);
  // The loop also visits the entries that it adds, and so finds the helpers of helpers.
  for (const [importer, text] of texts) {
    const relativeImports = importsIn(text).filter((name) => name.startsWith('.'));
    for (const name of relativeImports) {
      const imported = findImport(importer, name, test);
      if (!belongsToSolution(imported)) texts.set(imported.path, readUserText(imported.file));
    }
  }
  return Object.fromEntries(texts);
}

/** The test file can be anywhere on this machine, so other files are found relative to it. */
function findImport(importer: string, name: string, test: Source): Source {
  for (const path of pathsOfImport(importer, name)) {
    const fromTest = posix.relative(posix.dirname(test.path), path);
    const file = resolve(dirname(test.file), fromTest);
    if (isFile(file)) return { path, file };
  }
  throw new UsageError(`${importer} cannot import '${name}': there is no such file.`);
}

function belongsToSolution({ path, file }: Source): boolean {
  // A solution may have characters that cannot be decoded, so it must not be read as strictly as a test.
  const text = readUserText(file, file, decodeText);
  return path.startsWith('labs/') && !isTestCode(path) && !importsIn(text).includes('typekv/lab');
}

/** Whether a file in `labs/` is no part of a solution, as in `labs/tsconfig.json`. */
function isTestCode(path: string): boolean {
  return isOwnTest(path) || path.includes('/testing/');
}

/** Empty for a file with a syntax error, which is reported when the file is loaded. */
function importsIn(text: string): readonly string[] {
  const compiler = loadCompiler();
  try {
    const { body } = compiler.parseSync(text, { syntax: 'typescript', decorators: true });
    return body.flatMap((statement) => ('source' in statement ? (statement.source?.value ?? []) : []));
  } catch {
    return [];
  }
}

export function isFile(file: string): boolean {
  return existsSync(file) && statSync(file).isFile();
}
