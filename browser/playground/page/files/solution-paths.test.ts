import { problemOfNewPath, solutionFiles } from './solution-paths';

function pathsIn(...paths: readonly string[]): readonly string[] {
  return [...solutionFiles(new Map(paths.map((path) => [path, ''])))].map(([path]) => path);
}

test('the parts are found in labs/, in a folder around it, and in an archive with more folders', () => {
  expect(pathsIn('lab1/raw-api.ts')).toEqual(['lab1/raw-api.ts']);
  expect(pathsIn('labs/lab1/raw-api.ts')).toEqual(['lab1/raw-api.ts']);
  expect(pathsIn('my/typekv/labs/lab1/inner/a.ts')).toEqual(['lab1/inner/a.ts']);
});

test('of a checkout, only labs/ is taken', () => {
  const checkout = [
    'grader/suites/lab1/tests.ts',
    'reference/lab1/raw-api.ts',
    'labs/lab1/raw-api.ts',
    'labs/lab2a/log.ts',
    'node_modules/a/lab1/b.ts',
  ];
  expect(pathsIn(...checkout.map((path) => `typekv/${path}`))).toEqual(['lab1/raw-api.ts', 'lab2a/log.ts']);
});

test('other files are left out', () => {
  expect(pathsIn('lab1/notes.md', 'lab1/raw-api.test.ts', 'lab9/a.ts', 'a.ts')).toEqual([]);
});

test('a new file must be TypeScript inside of its part, with a name that no other file has in any case', () => {
  const isValid = (name: string): boolean => problemOfNewPath(`lab7a/${name}`, ['lab7a/engine.ts']) === undefined;
  expect(['log.ts', 'tables/reader.ts'].filter(isValid)).toHaveLength(2);
  expect(['', 'log', '../lab1/a.ts', '/a.ts', '.a.ts', 'a b.ts', 'a.ts/b.ts', 'Engine.ts'].filter(isValid)).toEqual([]);
});
