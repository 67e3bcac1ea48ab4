/** Makes the data that students get of an own lab: the page without answers and comments, and the stubs. */
import { statSync } from 'node:fs';
import { join, posix } from 'node:path';

import { preProcessFile } from 'typescript';

import { pathsOfImport } from '#grader/catalogue/load-extra-tests';
import type { OwnLab, OwnLabSource } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';
import { checkedStub } from '#teach/stubs/checked-stub';
import { UnstubbableReference, lineWith } from '#teach/stubs/errors';
import { hasGivenDeclaration, withoutPrivateMessages } from '#teach/stubs/private-messages';

import { readLabFile, shown } from './lab-folder';
import { pageForStudents } from './page/for-students';

/**
 * Students get stubs of the files that the tests import, and of those that these stubs import. The other files of the
 * solution are a part of its design, which students choose themselves.
 *
 * @param folder see `OwnLab.folder`
 * @param imported the files that the tests import, by their paths in the solution
 * @throws UsageError that names the file and the line
 */
export function readLab(source: OwnLabSource, folder: string, imported: readonly string[]): OwnLab {
  const { name, title, solution } = source;
  if (imported.length === 0)
    throw new UsageError(
      `${shown(source.tests)}:1: the tests import nothing of the solution, so students would get no file to write. ` +
        "Add a line such as: import { start } from './solution/node';",
    );
  const nested = imported.find((path) => path.includes('/'));
  if (nested !== undefined)
    throw new UsageError(
      `${shown(join(solution, nested))}:1: the tests import this file, so move it directly into ${shown(solution)}/. ` +
        'TypeKV recognizes the work of a student by the files at the top of the folder.',
    );
  const page = pageForStudents(source.page);
  return { name, title, folder, page, stubs: stubsOf(source, [...new Set(imported)], (path) => page.includes(path)) };
}

/**
 * A file that a stub needs only for `Node<Message>` stays private, unless it has a given declaration or the page names
 * it. If students get it for another reason, the stubs name its messages, so we make them again until no file is added.
 *
 * @param isNamed whether the page names a file
 */
function stubsOf(
  source: OwnLabSource,
  given: readonly string[],
  isNamed: (path: string) => boolean,
): Record<string, string> {
  const { name, solution } = source;
  const stubs = given.map((path) => {
    const isPrivateModule = (module: string): boolean => {
      const found = module.startsWith('.') ? findImport(solution, path, module) : undefined;
      if (found === undefined || given.includes(found) || isNamed(found)) return false;
      return !hasGivenDeclaration(readLabFile(join(solution, found)));
    };
    return [path, stubOf(name, join(solution, path), isPrivateModule)] as const;
  });
  const needed = new Set([...given, ...stubs.flatMap(([path, stub]) => importsOfStub(solution, path, stub))]);
  return needed.size > given.length ? stubsOf(source, [...needed], isNamed) : Object.fromEntries(stubs);
}

function stubOf(lab: string, file: string, isPrivateModule: (name: string) => boolean): string {
  try {
    return checkedStub(lab, withoutPrivateMessages(readLabFile(file), isPrivateModule));
  } catch (error) {
    if (!(error instanceof UnstubbableReference)) throw error;
    throw new UsageError(`${shown(file)}:${error.line}: ${error.reason}.`);
  }
}

function importsOfStub(solution: string, path: string, stub: string): readonly string[] {
  const names = preProcessFile(stub, true, true).importedFiles.map(({ fileName }) => fileName);
  return names
    .filter((name) => name.startsWith('.'))
    .map((name) => {
      const found = findImport(solution, path, name);
      if (found !== undefined) return found;
      const file = join(solution, path);
      const line = lineWith(readLabFile(file), name);
      throw new UsageError(`${shown(file)}:${line}: '${name}' is not a file of ${shown(solution)}/.`);
    });
}

/** The path in the solution of the file that `path` imports under this name. */
function findImport(solution: string, path: string, name: string): string | undefined {
  const inside = pathsOfImport(path, name).filter((each) => !posix.normalize(each).startsWith('../'));
  return inside.find((each) => statSync(join(solution, each), { throwIfNoEntry: false })?.isFile());
}
