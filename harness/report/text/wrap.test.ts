import { wrap, wrapCell, wrapText } from './wrap';

test('lines break at spaces', () => {
  expect(wrap('append entries 4..6', 14)).toEqual(['append entries', '4..6']);
  expect(wrapCell('append entries 4..6', 14, 3)).toEqual(['append entries', '4..6']);
});

test('all lines have the indentation of the first, and a long word stays whole', () =>
  expect(wrap('  see reports/one.html there', 8)).toEqual(['  see', '  reports/one.html', '  there']));

test('in a cell, a word longer than a line is broken', () =>
  expect(wrapCell('abcdefghij', 4, 3)).toEqual(['abcd', 'efgh', 'ij']));

test('in a cell, a text that is too long ends in an ellipsis', () =>
  expect(wrapCell('one two three four five', 9, 2)).toEqual(['one two', 'three fo…']));

test('a text that fits is unchanged', () => {
  expect(wrap('fits', 4)).toEqual(['fits']);
  expect(wrapCell('fits', 4, 1)).toEqual(['fits']);
});

test.each([-70, 0, 1, 2, 3])('a width of %i loses nothing, and divides no character', (width) => {
  const text = 'a😀😀 bc😀';
  for (const broken of [wrapCell(text, width, Infinity), wrapText(text, width).split('\n')]) {
    expect(broken.join('').replaceAll(' ', '')).toBe('a😀😀bc😀');
    expect(broken.filter((line) => /\p{Surrogate}/u.test(line))).toEqual([]);
  }
});

test('the ellipsis divides no character', () => expect(wrapCell('ab😀cd', 4, 1)).toEqual(['ab…']));

test.each([20, 35, 55, 75])('in %i columns, the carets of a syntax error stay below their code', (room) => {
  const inCells = (line: string): string => line.replaceAll('鍵', '..');
  for (const word of ['a, ', '    ', 'x', '鍵'])
    for (let count = 0; count < 60; count++) {
      const before = word.repeat(count);
      const excerpt = ` 90 | ${before}WRONG, and the rest);\n    : ${' '.repeat(inCells(before).length)}^^^^^`;
      const rows = wrapText(excerpt, room).split('\n').map(inCells);
      const marked = rows.flatMap((row, i) => [...row.matchAll(/\^/g)].map(({ index }) => rows[i - 1]![index]));
      expect([marked.join(''), rows.filter(({ length }) => length > room)]).toEqual(['WRONG', []]);
    }
});
