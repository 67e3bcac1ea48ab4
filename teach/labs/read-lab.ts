/** Makes the data that students get of an own lab: the page without answers, and the stubs. */
import { statSync } from 'node:fs';
import { join, posix } from 'node:path';

import { preProcessFile } from 'typescript';

import { pageFor } from '#cli/docs/edition-page';
import { pathsOfImport } from '#grader/catalogue/load-extra-tests';
import type { OwnLab, OwnLabSource } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';
import { checkedStub } from '#teach/stubs/checked-stub';
import { UnstubbableReference, lineWith } from '#teach/stubs/errors';

import { readLabFile, shown } from './lab-folder';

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
  const stubs: Record<string, string> = {};
  // The loop also visits the paths that it adds.
  const paths = new Set(imported);
  for (const path of paths) {
    stubs[path] = stubOf(name, join(solution, path));
    for (const needed of importsOfStub(solution, path, stubs[path])) paths.add(needed);
  }
  return { name, title, folder, page: pageForStudents(source.page), stubs };
}

function stubOf(lab: string, file: string): string {
  try {
    return checkedStub(lab, readLabFile(file));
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
      const inside = pathsOfImport(path, name).filter((each) => !posix.normalize(each).startsWith('../'));
      const found = inside.find((each) => statSync(join(solution, each), { throwIfNoEntry: false })?.isFile());
      if (found !== undefined) return found;
      const file = join(solution, path);
      const line = lineWith(readLabFile(file), name);
      throw new UsageError(`${shown(file)}:${line}: '${name}' is not a file of ${shown(solution)}/.`);
    });
}

/** A text for instructors with other markup than `pageFor` removes would reach the students. */
function pageForStudents(file: string): string {
  const text = readLabFile(file);
  const page = pageFor({ kind: 'students', reference: new Set() }, text);
  const refuse = (line: number, advice: string): never => {
    throw new UsageError(`${shown(file)}:${line}: students would see this text. ${advice}`);
  };
  const [answer] = /<details\b[^>]*\banswer\b[^>]*>/i.exec(page) ?? [];
  if (answer !== undefined)
    refuse(lineWith(text, answer), 'Put <details class="answer"> and </details> on lines of their own.');
  const [passage] = /<!--\s*(?:only )?if instructors?\b.*/i.exec(page) ?? [];
  if (passage !== undefined)
    refuse(lineWith(text, passage), 'Put it between <!-- if instructors --> and <!-- end -->.');
  return page;
}
