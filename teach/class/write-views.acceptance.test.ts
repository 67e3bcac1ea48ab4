import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { folderForTest } from '#harness/testing/fixtures';
import { deadLinks, linksIn } from '#teach/testing/dead-links';

import { sampleClass } from './testing/sample-class';
import { writeViews } from './write-views';

test('each link of the pages of a class leads somewhere', () => {
  const folder = folderForTest();
  const code = readFileSync(join(__dirname, 'similarity', 'testing', 'solutions', 'flat', 'lab1', 'raw-api.ts'));
  for (const { folder: own } of sampleClass.submissions) {
    mkdirSync(join(folder, own, 'labs', 'lab1'), { recursive: true });
    writeFileSync(join(folder, own, 'labs', 'lab1', 'raw-api.ts'), code);
  }
  const report = join(folder, 'submissions', 'ben', 'reports', 'lab1-crash-2.html');
  mkdirSync(dirname(report));
  writeFileSync(report, '');
  writeViews(folder, sampleClass, { course: EDITION, stubs: new Map(), earlier: { ...sampleClass, submissions: [] } });

  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.html'));
  expect(pages).toHaveLength(2 + sampleClass.submissions.length + 1);
  expect(linksIn(folder).length).toBeGreaterThan(10);
  expect(deadLinks(folder)).toEqual([]);
  const overview = readFileSync(join(folder, 'index.html'), 'utf8');
  expect(overview).toContain('new submission');
  expect(overview.match(/similar\.html#pair-/g)).toHaveLength(1);
  expect(overview).toContain('5 submissions: ');
});
