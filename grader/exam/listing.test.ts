import { changedExcerpt, markedExcerpt } from './listing';
import { type Mutation, mutationsOf } from './mutations';
import { functionsIn } from './source';

function mutationsIn(...lines: string[]): Mutation[] {
  return mutationsOf({ path: '/lab1/a.ts', file: 'lab1/a.ts', shownPath: 'lab1/a.ts', text: lines.join('\n') });
}

const SHORT = [
  '/** Syncs. */',
  'async function write(engine: Engine, size: number) {',
  '  // At most 5.',
  "  if (size > 5) throw new Error('see a//b'); /* too large */",
  '',
  '  await engine.write({ sync: true }); // durable',
  '}',
  'function other() {}',
];

test('a mutation changes one line, and keeps the checks that the types need', () => {
  const mutations = mutationsIn(
    'function f() {',
    '  if (a === undefined) return;',
    '  return a.b !== undefined && a.b < c;',
    '}',
  );
  expect(mutations.map(({ change }) => change.after.trim())).toEqual([
    'return a.b !== undefined;',
    'return a.b !== undefined && a.b <= c;',
    'return a.b !== undefined && a.b > c;',
  ]);
});

test('a listing has no comments and no gaps in its numbers, and leaves out the functions of other questions', () => {
  const mutation = mutationsIn(...SHORT).find(({ to }) => to === 'sync: false')!;
  const [, other] = functionsIn(mutation.function.node.getSourceFile());
  expect(changedExcerpt(mutation, [], 0).listing.function).toBe('write, other');
  expect(changedExcerpt(mutation, [other!], 0)).toEqual({
    number: 3,
    listing: {
      file: 'lab1/a.ts',
      function: 'write',
      lines: [
        { number: 1, text: 'async function write(engine: Engine, size: number) {' },
        { number: 2, text: "  if (size > 5) throw new Error('see a//b');" },
        { number: 3, text: '  await engine.write({ sync: false });' },
        { number: 4, text: '}' },
      ],
    },
  });
});

test('the window of a long function contains the line of the question, wherever it is', () => {
  const mutations = mutationsIn('function long() {', ...Array.from({ length: 60 }, (_, i) => `  step${i}();`), '}');
  for (const mutation of mutations) {
    const { lines } = markedExcerpt(mutation, []).listing;
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines.filter(({ isMarked }) => isMarked).map(({ text }) => text)).toEqual([mutation.change.before]);
  }
});
