import { fitted } from './print';

const TERMINAL = { isTTY: true, columns: 40 };
const SENTENCE = 'There is no cluster in this folder, so nothing was changed.';
const COMMAND = 'npx typekv grade lab2b --assume lab1,lab2a --seed 7';

test('a terminal gets sentences in lines that fit, and a pipe gets them in one line', () => {
  expect(fitted(SENTENCE, TERMINAL)).toBe('There is no cluster in this folder, so\nnothing was changed.');
  expect(fitted(SENTENCE, {})).toBe(SENTENCE);
});

test('a command at the end of a sentence gets a line of its own', () => {
  expect(fitted(`To skip it: ${COMMAND}`, TERMINAL)).toBe(`To skip it:\n  ${COMMAND}`);
});

test.each([COMMAND, `  "reason": "${SENTENCE}"`, `store 1  ${SENTENCE}`])('the layout of %j stays', (line) => {
  expect(fitted(line, TERMINAL)).toBe(line);
});

test.each([
  ['Nothing runs here. Start it with', 'npx typekv cluster --detach,', 'or name its directory.'],
  ['Connect with:', 'mariadb -h 127.0.0.1 -P 4000 -u root -p.', 'Press Ctrl-C to stop.'],
  ['The cluster has no key', '"a \\"long\\" key with many spaces".', 'Nothing changed.'],
])('a command or a quoted text within a sentence is not broken: %s %s', (...lines) => {
  expect(fitted(lines.join(' '), TERMINAL)).toContain(lines[1]);
});
