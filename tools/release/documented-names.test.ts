import { documentedNames } from './documented-names';

test('only the names that the pages show are promised', () => {
  const docs = `Run \`npx typekv grade --seed 1\`, \`npm test\` or \`npm run docs\`. It needs some npm packages.
    import { textOf } from 'typekv/kit/bytes'; The result has \`parts\`, each with its \`points\`. A lock has a key.`;
  const all = {
    commands: { 'typekv grade': ['--seed', '--seed-base'], 'typekv zoo': ['--seed'] },
    project: { 'npm scripts': ['docs', 'packages', 'test', 'test:nightly'] },
    exports: { '#kit/bytes value textOf': ['(0)'], '#kit/bytes value keyId': [], '#kit/by value key': [] },
    resultTypes: { 'results type GradeResults': ['.parts .points', '.parts .hidden'] },
    results: { 'grade --json': ['parts.points', 'parts.hidden'], 'grade --junit': ['testcase.classname'] },
  };
  expect(documentedNames(all, docs)).toEqual({
    commands: { 'typekv grade': ['--seed'] },
    project: { 'npm scripts': ['docs', 'test'] },
    exports: { '#kit/bytes value textOf': ['(0)'] },
    resultTypes: { 'results type GradeResults': ['.parts .points'] },
    results: { 'grade --json': ['parts.points'], 'grade --junit': ['testcase.classname'] },
  });
});
