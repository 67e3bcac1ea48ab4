import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { isUntouched } from './untouched';

const PATH = 'lab1/raw-api.ts';
const stubWith = (hint: string): string =>
  `/**\n * Reads a key.\n${hint} */\nexport function get() {\n  throw new NotImplemented('lab1: get');\n}\n`;
const [PLAIN, GUIDED] = [stubWith(''), stubWith(' *\n * @hint\n * Take a snapshot.\n')];

test('a plain or guided stub is untouched, with any line ends', () => {
  const kinds = [PLAIN, GUIDED].flatMap((text) => ['\n', '\r\n', '\r'].map((end) => text.replaceAll('\n', end)));
  expect(kinds.filter((text) => !isUntouched(PATH, text, { [PATH]: PLAIN }))).toEqual([]);
});

test('a note, a declaration and an emptied file are edits, although no function is written', () => {
  const edits = [`${GUIDED}// to do`, GUIDED.replace('a key', 'a key. Ask why'), `${PLAIN}export const MAX = 3;`, ''];
  expect(edits.filter((text) => isUntouched(PATH, text, { [PATH]: PLAIN }))).toEqual([]);
});

test("a released stub is untouched, even if the site's stub has changed, but a copy with another name is not", () => {
  // This stub has been the same since 0.12.0. If you change it, take one that you have not changed.
  const released = readFileSync(join(PROJECT_ROOT, 'labs', PATH), 'utf8');
  expect(isUntouched(PATH, released, { [PATH]: PLAIN })).toBe(true);
  expect(isUntouched('lab1/copy.ts', released, { [PATH]: PLAIN })).toBe(false);
});
