import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { DOCUMENTS } from '#cli/docs/navigation';
import { PROJECT_ROOT } from '#grader/root';

import { withTables } from './table-copies';

const read = (file: string): string => readFileSync(join(PROJECT_ROOT, file), 'utf8');

test.each(DOCUMENTS)('the file %s has the generated tables of today; if not, run npx typekv docs', (file) => {
  expect(withTables(read(file)) === read(file)).toBe(true);
});

test('a table is readable without the site', () => {
  const page = withTables('# H\n\n<!-- generated: graded-tests lab1 -->\n<!-- end generated -->\n');
  expect(page).toContain(
    '\n\n| Title | Points | Seeds | Faults | Property |\n| --- | --- | --- | --- | --- |\n| A get returns',
  );
  expect(page).toContain(
    '<br>`put-then-get` in `grader/parts/lab1/tests/requests.ts` | 3 | 5 |  | [requests](#requests) |\n',
  );
  expect(withTables(page)).toBe(page);
});

test('a block without an end does not overwrite the text up to the end of the next block', () => {
  const page = '<!-- generated: parts -->\n\nKept.\n\n<!-- generated: parts -->\n<!-- end generated -->\n';
  expect(withTables(page)).toContain('Kept.');
});
