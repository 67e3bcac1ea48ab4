/** Goal: a pasted course file means what it shows, or its message names the character. */
import { parseCourse } from './read-course';

const TYPED = `timezone: Europe/Berlin
late-budget: 5 days
assignments:
  store:
    parts:
      - lab1
    deadline: "2027-03-01 23:59"
    late: { penalty: 10 %, last-day: 3 }
    students:
      "ada@example.edu": { add: -2, reason: "O’Neill – a, b" }
      bob:
        revision: 'v1'
`;
const read = (text: string): unknown => parseCourse(text, 'course.yml');

test.each<[string, RegExp, string]>([
  ['no-break spaces', / /g, '\u00a0'],
  ['narrow spaces', / /g, '\u202f'],
  ['no-break spaces in the indentation', /(?<=^ *) /gm, '\u00a0'],
  ['zero-width spaces', /\b/g, '\u200b'],
  ['a byte-order mark in each line', /^/gm, '\ufeff'],
  ['en dashes', /-/g, '–'],
  ['minus signs', /-/g, '−'],
  ['curly double quotes', /"(.*?)"/g, '“$1”'],
  ['curly single quotes', /'(.*?)'/g, '‘$1’'],
  ['the end of a code block of Markdown', /$/, '```'],
  ['line separators', /\n/g, '\u2028'],
])('a file with %s is read', (_, pattern, replacement) => {
  expect(read(TYPED.replace(pattern, replacement))).toEqual(read(TYPED));
});

test.each([
  ['    deadline', '\tdeadline', /course\.yml:7: .*tab \(U\+0009\)/],
  ['23:59', '23：59', /course\.yml:7: .*U\+FF1A/],
  ['penalty', 'pen\u0430lty', /course\.yml:8: .*U\+0430/],
  ['10 %', '10\ufffd%', /course\.yml:8: .*Save the file as UTF-8/],
])('%j as %j is refused with the character', (typed, pasted, message) => {
  expect(() => read(TYPED.replace(typed, pasted))).toThrow(message);
});

test('a valid file keeps the special characters of its paths', () => {
  const use = 'my\u00a0kv–2.zip';
  expect(read(TYPED.replace("revision: 'v1'", `use: ${use}`))).toMatchObject([{ students: [{}, { use }] }]);
});
