/** Goal: `lab check` names the line of real time and of a forgotten `await`. Method: one mistake per line of a test. */
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { courseToGrade } from '#teach/own-tests/own-tests';
import { sampleLab, writeCourse } from '#teach/own-tests/testing/sample-course';

import { checkFolder } from './folder';

const [TIME, DROPPED] = ['differs between two runs', 'Nothing waits for'];
const ANY = "what: 'it', expected: 'anything', holds: () => true";

const MISTAKES: readonly (readonly [line: string, message: string])[] = [
  ['await new Promise((resolve) => setTimeout(resolve, 1));', TIME],
  ['globalThis.setInterval(() => undefined, 1);', TIME],
  ['setImmediate(() => undefined);', TIME],
  ['await wait(1);', TIME],
  ['await scheduler.wait(1);', TIME],
  ["world.node('given', () => ({ now: () => Date.now() }));", TIME],
  ['void new Date();', TIME],
  ['void Date();', TIME],
  ['void performance.now();', TIME],
  ['void process.hrtime.bigint();', TIME],
  ['void Math.random();', TIME],
  ['world.sleep(1);', DROPPED],
  ['world.heal();', DROPPED],
  ['node.restart();', DROPPED],
  ["client.call(node, 'get');", DROPPED],
  ['client.repeat(1, get);', DROPPED],
  ['world.underFaults({ forMs: 1 }, get);', DROPPED],
  [`world.eventually('Sum', { ${ANY}, found: get, withinMs: 1 });`, DROPPED],
  ['get();', DROPPED],
  ['await [get(), get()];', DROPPED],
  ['if (get() !== (NO_ANSWER as unknown)) return;', 'compares a promise'],
  [`check('Sum', { ${ANY}, found: get() });`, 'found has a promise'],
  [`check('Sum', { ${ANY}, found: [1, get()] });`, 'found has a promise'],
  [`check('Sum', { ${ANY}, found: { all: [node].map(get) } });`, 'found has a promise'],
  ["check<unknown>('Sum', { what: 'it', expected: get(), found: 1 });", 'expected has a promise'],
  [`await world.eventually('Sum', { ${ANY}, found: () => [get()], withinMs: 1 });`, 'found has a promise'],
];

const CORRECT = [
  "void client.call(node, 'get');",
  'const later = node.restart(); await Promise.race([later, world.sleep(1)]);',
  'let last: Promise<unknown> | undefined; if (last === undefined || last !== later) last = later;',
  `await world.eventually('Sum', { ${ANY}, found: get, withinMs: 1 });`,
  `check('Sum', { ${ANY}, found: [await get(), node, new Date(0), Date.UTC(1970)] });`,
  '{ const setTimeout = (ms: number) => world.sleep(ms); await setTimeout(1); }',
];

const HEAD = `import { scheduler, setTimeout as wait } from 'node:timers/promises';
import { NO_ANSWER, check, test } from 'typekv/lab';
test('A title', async (world) => {
  const node = world.node('n', () => ({ get: () => 1 })), client = world.client();
  const get = async () => client.call(node, 'get');`.split('\n');

const LINES = [...HEAD, ...MISTAKES.map(([line]) => line), ...CORRECT, '});'];
let found: readonly string[];

beforeAll(() => {
  const folder = makeTemporaryFolder('typekv-lab-');
  const course = writeCourse(folder, sampleLab());
  const part = courseToGrade({ course }).ownParts[0]!;
  writeCourse(folder, { 'add-one/tests.ts': LINES.join('\n') });
  const [section] = checkFolder(part.source!, { course, part, listed: [], stubs: undefined, tested: undefined });
  found = section!.details!.map(({ text }) => text);
  removeFolder(folder);
});

function about(line: string): string[] {
  return found.filter((text) => text.includes(`tests.ts:${LINES.indexOf(line) + 1}:`));
}

test.each(MISTAKES)('the line %s is a mistake', (line, message) => {
  expect(about(line)).toEqual([expect.stringContaining(message)]);
});

test.each(CORRECT)('the line %s is no mistake', (line) => {
  expect(about(line)).toEqual([]);
});
