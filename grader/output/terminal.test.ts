import { canRedraw, styleFor } from './terminal';

const TERMINAL = { isTTY: true, columns: 120 };
const PIPE = {};

test.each([
  ['a terminal', TERMINAL, {}, true],
  ['a pipe', PIPE, {}, false],
  ['the log of a CI system', PIPE, { CI: 'true' }, false],
  ['a terminal without control sequences', TERMINAL, { TERM: 'dumb' }, false],
  ['NO_COLOR on a terminal', TERMINAL, { NO_COLOR: '1' }, false],
  ['NO_COLOR with another value', TERMINAL, { NO_COLOR: 'false' }, false],
  ['an empty NO_COLOR', TERMINAL, { NO_COLOR: '' }, true],
  ['FORCE_COLOR in a pipe', PIPE, { FORCE_COLOR: '1' }, true],
  ['an empty FORCE_COLOR', PIPE, { FORCE_COLOR: '' }, false],
  ['FORCE_COLOR=0 on a terminal', TERMINAL, { FORCE_COLOR: '0' }, false],
  ['both', TERMINAL, { NO_COLOR: '1', FORCE_COLOR: '1' }, false],
])('%s: the environment and the stream decide about colors', (_, out, environment, color) => {
  expect(styleFor(out, environment).color).toBe(color);
});

test('only a terminal that understands control sequences is redrawn, whatever the colors are', () => {
  expect([
    canRedraw(TERMINAL, { NO_COLOR: '1' }),
    canRedraw(TERMINAL, { TERM: 'dumb' }),
    canRedraw(PIPE, { FORCE_COLOR: '1' }),
  ]).toEqual([true, false, false]);
});

test('lines have 80 columns, or fewer on a narrow terminal', () => {
  const columns = [120, 60, 10, 0, undefined].map((width) => styleFor({ isTTY: true, columns: width }, {}).columns);
  expect(columns).toEqual([80, 60, 40, 80, 80]);
});
