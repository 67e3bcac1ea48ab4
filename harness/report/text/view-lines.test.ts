import { pointerLines } from './view-lines';

test('the mark of a line that wraps does not depend on the length of its last words', () => {
  const source = `${'word '.repeat(7)}end;`;
  const [place, excerpt] = [
    { file: 'a.ts', line: 1, function: '' },
    { firstLine: 1, lines: [source] },
  ];
  expect(pointerLines({ line: { kind: 'fact', claim: 'It threw.', place, excerpt } }, { columns: 44 })).toEqual([
    'a.ts:1',
    '    1 | word word word word word word word',
    '      | end;',
    `      | ${'^'.repeat(26)} It threw.`,
  ]);
});
