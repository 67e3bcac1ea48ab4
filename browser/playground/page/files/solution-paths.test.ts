import { type FoundSolution, problemOfNewPath, solutionFiles } from './solution-paths';

const STUBS = { 'lab1/raw-api.ts': '', 'lab2a/log.ts': '' };

function find(...paths: readonly string[]): FoundSolution<string> {
  return solutionFiles(new Map(paths.map((path) => [path, path])), STUBS);
}

function pathsIn(...paths: readonly string[]): readonly string[] {
  return [...find(...paths).files.keys()];
}

test('the names of the folders around a project, and the kind of slash, do not matter', () => {
  const project = [
    'reference/lab1/raw-api.ts',
    'kit/a.ts',
    'labs/lab1/raw-api.ts',
    'labs/lab1/lab2a/own.ts',
    'labs/util.ts',
  ];
  const names = ['', 'lab1/', 'lab2a/', 'labs/', 'reference/', 'my kv/'];
  for (const around of names.flatMap((outer) => names.map((inner) => outer + inner)))
    for (const slash of ['/', '\\']) {
      const written = (path: string): string => (around + path).replaceAll('/', slash);
      const files = ['lab1/raw-api.ts', 'lab1/lab2a/own.ts'].map((path) => [path, written(`labs/${path}`)] as const);
      expect(find(...project.map(written))).toEqual({ files: new Map(files), helpers: ['util.ts'] });
    }
});

test('the attributes that macOS adds to an archive are no code', () => {
  expect(pathsIn('__MACOSX/labs/lab1/._a.ts', 'labs/lab1/._a.ts', 'labs/lab1/a.ts')).toEqual(['lab1/a.ts']);
});

test('two solutions are refused by name', () => {
  expect(() => find('old/labs/lab1/raw-api.ts', 'new/labs/lab1/raw-api.ts')).toThrow('both old/labs/ and new/labs/');
});

test('the parts are found in labs/, in a folder around it, and in an archive with more folders', () => {
  expect(pathsIn('lab1/raw-api.ts')).toEqual(['lab1/raw-api.ts']);
  expect(pathsIn('labs/lab1/raw-api.ts')).toEqual(['lab1/raw-api.ts']);
  expect(pathsIn('my/typekv/labs/lab1/inner/a.ts')).toEqual(['lab1/inner/a.ts']);
});

test('of a checkout, only labs/ is taken', () => {
  const checkout = [
    'grader/parts/lab1/tests/index.ts',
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
