import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { folderForTest } from '#harness/testing/fixtures';

import { stubComment } from './stub-comment';

test('every stub of the course has a comment', () => {
  const labs = join(PROJECT_ROOT, 'labs');
  const files = readdirSync(labs, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  const stubs = files.flatMap((name) => {
    const lines = readFileSync(join(labs, name), 'utf8').split('\n');
    return lines.flatMap((text, i) =>
      text.includes('throw new NotImplemented(') ? [{ name: text, file: join(labs, name), line: i + 1 }] : [],
    );
  });
  expect(stubs.length).toBeGreaterThan(50);
  expect(stubs.filter((stub) => (stubComment(stub) ?? '') === '')).toEqual([]);
});

test('the comment of another function is not that of a stub whose comment was removed', () => {
  const folder = folderForTest();
  const file = join(folder, 'a.ts');
  writeFileSync(
    file,
    '/** One. */\r\nfunction one() {\r\n  work();\r\n}\r\nfunction two(\r\n  x: {},\r\n) {\r\n  stub();\r\n}\r\n',
  );
  expect([3, 8].map((line) => stubComment({ name: '', file, line }))).toEqual(['One.', undefined]);
});
