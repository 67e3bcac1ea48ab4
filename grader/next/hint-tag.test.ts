import { EDITION } from '#grader/catalogue/course';
import { stackFramesIn } from '#harness/trace/stack-frame';

import { commentHints } from './comment-hints';
import { hintsIn, withoutHints } from './hint-tag';

const hint = (text: string, indentation = ''): string =>
  ['/**', ' * The contract.', ' *', ' * @hint', ` * ${text}`, ' */'].map((line) => indentation + line).join('\n');

const SOURCE = `${hint('Of the file.')}

import { a } from 'a';

${hint('Steps:\n * 1. One\n *    more.\n * 2. Two.')}
export async function get() {}

${hint('Private.')}
function helper() {}

/**
 * @hint
 * Of the class.
 */
export class Store {
${hint('Sync.', '  ')}
  async write() {}

${hint('Private.', '  ')}
  private flush() {}
}
`;

test('a comment loses its hint and keeps its contract, and a comment with only a hint is removed', () => {
  const plain = withoutHints(SOURCE);
  expect(plain).toContain('/**\n * The contract.\n */\nexport async function get');
  expect(plain).toContain('{}\n\nexport class Store {\n  /**\n   * The contract.\n   */\n  async write');
  expect(plain).not.toMatch(/@hint|Of the|Two|Sync/);
});

test('the hints of the file and of its public declarations are found, with their steps', () => {
  expect(hintsIn('a.ts', SOURCE).map(({ name, text }) => [name, text])).toEqual([
    ['a.ts', 'Of the file.'],
    ['get', 'Steps:\n1. One more.\n2. Two.'],
    ['Store', 'Of the class.'],
    ['Store.write', 'Sync.'],
  ]);
});

test.each([
  ['its property', 'lab1/other', 'durability', '', ['Store.write', 'a.ts', 'Store']],
  ['the hints of the page', 'lab1/other', 'scans', '', ['get', 'a.ts']],
  ['its task', 'lab1/reads', 'other', '', ['get', 'a.ts']],
  ['its stack', 'lab1/other', 'other', 'Error\n    at async get (a.ts:1:1)', ['get', 'a.ts']],
  ['the part, if nothing names one', 'lab1/other', 'other', '', ['a.ts', 'get', 'Store', 'Store.write']],
])('a failure gets the hints of the functions of %s', (_, id, anchor, stack, names) => {
  const page = '### Task 1\n\nWrite `get`. Test: `reads`.\n\n### Durability\n\n`write(batch)` is durable.\n';
  const group = '### Lost\n\nAbout: [Scans](#scans).\n\nLook at `get`.\n';
  const hints = commentHints(
    hintsIn('a.ts', SOURCE),
    page + group,
    { id, anchor, stack: stackFramesIn(stack) },
    EDITION,
  );
  expect(hints.map((text) => /^One way to write (.*):/.exec(text)![1])).toEqual(names);
});
