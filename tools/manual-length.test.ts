import { MANUAL_PAGES, checkManualLength, writtenWords } from './manual-length';

test('prose, tables and code count as words; generated blocks, addresses and markers do not', () => {
  const page = [
    '# One',
    '| [two](a.md#b) | three <!-- only if checkout --> |',
    '```console\n$ four --five\n```',
    '::: note\n<!-- if checkout -->six<!-- else: seven -->\n:::',
    '::: parts\n| generated |\n:::',
    '::: kit bytes\ngenerated\n:::',
  ];
  expect(writtenWords(page.join('\n\n'))).toBe(7);
});

test('the limit applies to the sum of the manual, and not to lessons', () => {
  const check = (words: Readonly<Record<string, number>>): unknown =>
    checkManualLength((file) => 'word '.repeat(words[file] ?? 0));
  expect(MANUAL_PAGES).toContain('docs/index.md');
  expect(check({ 'docs/start.md': 15_000, 'docs/sql.md': 15_000, 'docs/lab1.md': 1 })).toEqual([]);
  expect(check({ 'docs/start.md': 15_000, 'docs/sql.md': 15_001 })).toMatchObject([{ where: 'the manual' }]);
});
