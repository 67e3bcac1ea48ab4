/** Goal: no page has a sequence of commands that no test runs, and the test reads a page as README.md says. */
import { DOCUMENTS } from '#cli/docs/navigation';

import { NOT_WALKED, WALKS } from './followed-pages';
import { stepsOf } from './page-reader';
import { readSteps } from './page-steps';
import { difference } from './shown-output';

/** The commands that depend on no earlier command. The test `documented-commands` checks their options and tests. */
const INDEPENDENT = /^(?:npm ci$|(?:npx typekv|npm run) (?:grade|next|soak|debug|docs|bench|torture)\b)/;

function commands(page: string, sections?: readonly string[]): { line: number; text: string }[] {
  return stepsOf({ page, sections }).flatMap((step) => (step.kind === 'command' ? step : []));
}

test('every sequence of commands is in followed-pages.ts', () => {
  const elsewhere = Object.keys(NOT_WALKED).map((place) => {
    const [page, anchor] = place.split('#');
    return { page, sections: anchor === undefined ? undefined : [anchor] };
  });
  const forgotten = DOCUMENTS.flatMap((page) => {
    const listed = [...WALKS, ...elsewhere].filter((walk) => walk.page === page);
    const walked = listed.flatMap(({ sections }) => commands(page, sections));
    const others = commands(page).filter(
      ({ line, text }) => !INDEPENDENT.test(text) && !walked.some((command) => command.line === line),
    );
    return others.length < 2 ? [] : others.map(({ line, text }) => `${page}:${line}: ${text}`);
  });
  expect(forgotten).toEqual([]);
});

test('followed-pages.ts names only commands that its pages have', () => {
  const unknown = WALKS.flatMap(({ page, sections, skipped, before }) =>
    Object.keys({ ...skipped, ...before })
      .filter((start) => !commands(page, sections).some(({ text }) => text.startsWith(start)))
      .map((start) => `${page}: ${start}`),
  );
  expect(unknown).toEqual([]);
});

test('a page has told its reader to save each script that it runs', () => {
  const unsaved = WALKS.flatMap(({ page, sections }) => {
    const steps = stepsOf({ page, sections });
    const scripts = commands(page, sections).flatMap(({ text }) => /^npx ts-node (\S+)/.exec(text)?.[1] ?? []);
    return scripts.filter((script) => !steps.some((step) => step.kind === 'file' && step.name === script));
  });
  expect(unsaved).toEqual([]);
});

test('a section has its commands with their continued lines, its files, and its subsections', () => {
  const page = [
    '## One\n\nSave it as `a.ts`:\n\n```ts\nrun();\n```',
    '### Two\n\n```console\n$ first \\\n  --flag\nOK\n$ for i in 1; do\n  second\n  done\n```\n\nStop it with Ctrl-C.',
    '## Three\n\n```console\n$ third\n```',
  ].join('\n\n');
  expect(readSteps(page, ['one'])).toEqual([
    { kind: 'file', name: 'a.ts', text: 'run();\n', line: 5 },
    { kind: 'command', text: 'first \\\n  --flag', shown: ['OK'], line: 12 },
    { kind: 'command', text: 'for i in 1; do\n  second\n  done', shown: [], line: 15 },
    { kind: 'interrupt', line: 20 },
  ]);
});

test.each([
  [['a  1', 'b 2'], 'a 1\n\nb   2\n', undefined],
  [
    ['store 2 is leader in term 6, after 1.2 s'],
    'Waiting for a leader\nstore 1 is leader in term 7, after 3 s',
    undefined,
  ],
  [['Up'], 'Waiting for a leader\nWrong code may have damaged it\nUp', undefined],
  [
    ['Up'],
    'Wrong code may have damaged it\nUp',
    'The page lacks a line that was printed: Wrong code may have damaged it',
  ],
  [['a …', '…', 'd'], 'a 1\nb\nc\nd', undefined],
  [['hello'], 'Key "greeting" does not exist.', 'The page shows a line that was not printed: hello'],
  [['…', 'b', 'a'], 'a\nb', 'The page shows a line that was not printed: a'],
  [['alice 40'], 'a 1\nalice 40', 'The page lacks a line that was printed: a 1'],
  [['alice 40'], 'alice 40\nb 2', 'The page lacks a line that was printed: b 2'],
])('the lines %j and the output %j differ only if the page would mislead', (shown, printed, expected) => {
  expect(difference(shown, printed, { isWhole: true })).toBe(expected);
});
