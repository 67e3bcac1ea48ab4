/**
 * Goal: the place of an exception has the column of the source.
 * Method: find a word in the compiled code, as a stack trace would, and compare with its place in the source.
 */
import { writeFiles } from '#browser/host/file-system';
import { withCorrectColumns } from '#browser/host/source-columns';
import { onSourceLines } from '#browser/host/source-layout';
import { precompile } from '#browser/playground/types/precompile';
import { precompiledFiles } from '#cli/debug/precompiled';

function correctorFor(source: string): (message: string) => string {
  writeFiles(precompiledFiles('/typekv/labs', { 'lab1/a.ts': precompile('labs/lab1/a.ts', source) }));
  return withCorrectColumns;
}

function placeOfNew(text: string): string {
  const before = text.slice(0, text.indexOf('new Error')).split('\n');
  return `labs/lab1/a.ts:${before.length}:${before.at(-1)!.length + 1}`;
}

function corrected(source: string): string {
  const compiled = precompile('labs/lab1/a.ts', source) as { code: string };
  return correctorFor(source)(placeOfNew(onSourceLines(compiled.code)));
}

test.each([
  '    throw new Error();',
  '\tif (one(one(1)) as number) throw new Error();',
  'export const value: Array<number> = [one(`a\nb`), new Error()];',
  'class Own { constructor(private readonly size: number) { throw new Error(); } }',
])('the column is that of the source: %j', (line) => {
  const source = `import { one } from 'other';\n${line}`;
  expect(corrected(source)).toBe(placeOfNew(source));
});

test('a place in the first line has no column, and a syntax error keeps its own', () => {
  expect(corrected('throw new Error();')).toBe('labs/lab1/a.ts:1');
  const correct = correctorFor('let a;\n  let a;');
  expect(correct('labs/lab1/a.ts:2:7')).toBe('labs/lab1/a.ts:2:7');
});
