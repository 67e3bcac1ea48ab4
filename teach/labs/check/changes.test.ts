import ts from 'typescript';

import { changesOf } from './changes';

/** The changes of the body of a function, each as its first line after the change. */
function changed(body: string, comment = ''): string[] {
  const text = `${comment}\nexport async function start(node) {\n${body}\n}\n`;
  const options = { strict: true, noLib: true, types: [] };
  const host = Object.assign(ts.createCompilerHost(options, true), { readFile: () => text });
  const program = ts.createProgram(['/a.ts'], options, host);
  const changes = changesOf({ path: '/a.ts', file: 'a.ts', shownPath: 'a.ts', text }, program);
  return changes.map(({ change: { line, after } }) => `${line - 2}: ${after.split('\n')[0]!}`);
}

test('a send, a timer and an await are removed wherever they stand', () => {
  expect(changed('if (ok) node.send(a, b);\nelse node.send(c, d);')).toEqual(['1: if (ok) {}', '2: else {}']);
  expect(changed('runtime.setTimer(5, () => retry());')).toEqual(['1: ', '1: runtime.setTimer(5, () => {});']);
  expect(changed('return all.map((to) => node.send(to, b));')).toEqual(['1: return all.map((to) => {});']);
  expect(changed('await node.disk.put(\nkey, value);')).toEqual(['1: ', '1: node.disk.put(']);
});

test('a field of a message loses its value, but a number is not cut', () => {
  expect(changed('const id: number = node.id;\nreturn { id };')).toEqual(['2: return { id: 0 };']);
});

test('code that only describes or logs is not changed', () => {
  const body = [
    'const isLong = () => log.length > 9;',
    'function describe() { return { long: isLong(), next: term + 1 }; }',
    'node.onDescribe(describe);',
    "if (term > 1) node.runtime.log('again');",
  ];
  expect(changed(body.join('\n'))).toEqual([]);
  expect(changed([...body, 'return isLong();'].join('\n'))).toContain('1: const isLong = () => log.length >= 9;');
});

test('a function that students get is not changed', () => {
  expect(changed('node.send(a, b);', '/** @given */')).toEqual([]);
});
