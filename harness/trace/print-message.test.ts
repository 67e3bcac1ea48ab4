import { printMessage, valuesIn } from './print-message';

test('a message is printed without its type, whatever plain data it has', () => {
  const message = { type: 'accept', ballot: [3, 1], ok: false, value: null, none: undefined, seen: new Set([2]) };
  expect(printMessage(message)).toBe('ballot [3, 1], ok false, value null, seen [2]');
  expect(printMessage({ data: new Map([['x', { at: 5n }]]), blob: new Uint8Array(99) })).toBe(
    'data {"x" {at 5}}, blob 99 bytes',
  );
});

test('the fields after a large collection are still shown', () => {
  const entry = { term: 3, client: 17, sequence: 4, operation: { kind: 'put', key: 'k'.repeat(30), value: 'v' } };
  const text = printMessage({ entries: Array.from({ length: 1000 }, () => entry), commit: 7 });
  expect(text).toMatch(/^entries \[\{term 3, .*, …998 more\], commit 7$/);
});

test('a long text keeps its end, where an append changes it', () => {
  expect(printMessage({ value: `${'a;'.repeat(500)}last;` })).toMatch(/^value "a;a;a;a;….{18}last;"$/);
});

test('the values of a message are plain JSON', () => {
  expect(valuesIn({ until: Infinity, sum: NaN, at: 5n, count: 2 })).toEqual(['Infinity', 'NaN', '5', 2]);
});
