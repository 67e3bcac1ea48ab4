import { wrapComments } from './layout';

const doc = (lines: readonly string[]): string =>
  ['/**', ...lines.map((line) => ` * ${line}`.trimEnd()), ' */'].join('\n');

test.each([
  ['joins and breaks the lines of a paragraph', ['one two three four five', 'six'], ['one two three four', 'five six']],
  ['keeps paragraphs apart', ['one', '', 'two'], ['one', '', 'two']],
  [
    'indents the later lines of list items',
    ['So:', '- one two three four', '  five', '  - six seven eight nine', '10. one two three four', 'Done.'],
    [
      'So:',
      '- one two three four',
      '  five',
      '  - six seven eight',
      '    nine',
      '10. one two three',
      '    four',
      'Done.',
    ],
  ],
  [
    'begins a line with each tag',
    ['Gets.', '@param key one two three', '@hint', 'Look.'],
    ['Gets.', '@param key one two', '  three', '@hint', 'Look.'],
  ],
  ['does not break a code span', ['one two three `a + b`.'], ['one two three', '`a + b`.']],
  ['does not make a list item out of a minus', ['one two three index - 1'], ['one two three', 'index - 1']],
])('wrapping %s', (_, before, after) => {
  expect(wrapComments(doc(before), 23)).toBe(doc(after));
  expect(wrapComments(doc(after), 23)).toBe(doc(after));
});

test.each([
  ['a table', ['| one two three | four five |', '| --- | --- |']],
  ['a fenced example', ['```ts', 'one(two, three, four, five);', 'six();', '```']],
  ['an indented example', ['So:', '', '    one   two   three   four', '    - five', '', 'Done.']],
])('%s stays as it is', (_, lines) => {
  expect(wrapComments(doc(lines), 23)).toBe(doc(lines));
});

test('a comment of one line grows only if it is too wide, and line comments are wrapped as well', () => {
  expect(wrapComments('  /** One two. */\n  /** One two three four. */\n// One two three four five.\ncode', 23)).toBe(
    '  /** One two. */\n  /**\n   * One two three\n   * four.\n   */\n// One two three four\n// five.\ncode',
  );
});
