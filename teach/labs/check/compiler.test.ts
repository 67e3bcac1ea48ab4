import ts from 'typescript';

import { compileErrors } from './compiler';

test('the error for a function with overloads names the wrong key', () => {
  const source = `declare function check(options: { holds?: 1 }): void;
    declare function check(options: { holds?: 2 }): void;
    check({ hold: 1 });`;
  const file = ts.createSourceFile('tests.ts', source, ts.ScriptTarget.Latest);
  const options = { noLib: true, types: [] };
  const host = { ...ts.createCompilerHost(options), getSourceFile: () => file };
  const [error] = compileErrors(ts.createProgram([file.fileName], options, host), [file]);
  expect(error?.text).toContain("'hold' does not exist");
});
