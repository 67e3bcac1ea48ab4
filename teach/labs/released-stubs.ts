/** The stubs of an own lab as version 0.4.0 made them. Its folders of results have hashes that include these stubs. */
import { preProcessFile } from 'typescript';

import { pathsOfImport } from '#grader/catalogue/load-extra-tests';
import { type OwnLab, type OwnLabSource, SOLUTION_FOLDER } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';

import { stubsOf } from './read-lab';

/**
 * That version kept no file private that a stub needs for its messages.
 * @param tests the texts of the instructor's tests, by their paths
 */
export function releasedStubs(
  lab: OwnLab,
  source: OwnLabSource,
  tests: Readonly<Record<string, string>>,
): OwnLab['stubs'] {
  const imports = Object.entries(tests).flatMap(([path, text]) =>
    preProcessFile(text, true, true).importedFiles.flatMap(({ fileName }) => pathsOfImport(path, fileName)),
  );
  const isImported = (name: string): boolean => imports.includes(`${lab.folder}/${SOLUTION_FOLDER}/${name}`);
  try {
    return stubsOf(source, Object.keys(lab.stubs).filter(isImported), () => true);
  } catch (error) {
    // That version would have refused the lab, so it has graded another one.
    if (error instanceof UsageError) return {};
    throw error;
  }
}
