import { readProjectFile } from '#cli/project/project-files';
import { PROJECT_ROOT } from '#grader/root';
import { treeFiles } from '#server/system/list-files';

import { NOT_FOR_STUDENTS, isIncluded, listedFiles } from './pack-edition';

const PACKED = { name: 'typekv', files: [{ path: 'typekv' }, { path: 'kit/bytes.ts' }] };

test.each([
  ['npm 11', JSON.stringify([PACKED], null, 2)],
  ['npm 12', JSON.stringify({ typekv: PACKED }, null, 2)],
])('the files are found in the output of %s', (_, output) => {
  expect(listedFiles(output)).toEqual(['typekv', 'kit/bytes.ts']);
});

/** The packages that the packed source files in these folders import. */
function importedIn(folders: readonly string[]): ReadonlySet<string> {
  const files = folders.flatMap((folder) => treeFiles(PROJECT_ROOT, folder));
  const sources = files.filter((path) => /\.[jt]s$/.test(path) && !/\.(?:test|bench)\.ts$|\/testing\//.test(path));
  const imported = /(?<=^(?:import (?!type ).*|\}) from '|= require\(')(?:@[\w-]+\/)?[\w-]+(?=['/])/gm;
  return new Set(sources.flatMap((path) => readProjectFile(path).match(imported) ?? []));
}

test('the package has the dependencies of teach/, and an edition lacks exactly those that only teach/ imports', () => {
  const { dependencies } = JSON.parse(readProjectFile('package.json')) as { dependencies: object };
  const ofStudents = importedIn(['kit', 'cluster', 'server', 'sql', 'harness', 'grader', 'cli', 'operations']);
  // The example of a lab imports TypeKV itself.
  const ofTeach = [...importedIn(['teach'])].filter((name) => name !== 'typekv');
  expect(ofTeach.filter((name) => !(name in dependencies))).toEqual([]);
  expect(ofTeach.filter((name) => !ofStudents.has(name)).sort()).toEqual(
    NOT_FOR_STUDENTS.filter((name) => name in dependencies),
  );
});

test('an edition has no lecture, and none of the files that only the lectures need', () => {
  const lectures = [...treeFiles(PROJECT_ROOT, 'teach/lectures'), 'docs/lectures.md', 'dist/teach/slides.js'];
  const files = [...lectures, 'docs/figures/lost-write.json', 'docs/figures/lost-write.svg'];
  const included = files.filter((path) => isIncluded(path, { kind: 'students', reference: new Set() }));
  expect(included).toEqual(['docs/figures/lost-write.svg']);
});
