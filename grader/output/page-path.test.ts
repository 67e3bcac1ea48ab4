import { EDITION } from '#grader/catalogue/course';

import { pagePaths } from './page-path';

test('in a project, a page is named by the command that opens it', () => {
  const text = 'docs/lab1.md#requests; Haerder & Reuter (1983), section 1';
  expect(pagePaths(text, EDITION, true)).toBe('npx typekv docs lab1#requests; Haerder & Reuter (1983), section 1');
  expect(pagePaths(text, EDITION, false)).toBe(text);
});
