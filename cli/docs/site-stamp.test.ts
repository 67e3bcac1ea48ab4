import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { SiteStamp } from './site-stamp';
import { MANIFEST, filesOfSite, writeSite } from './write-site';

let root: string;
const stamp = (options = {}): SiteStamp => new SiteStamp(join(root, 'site'), options, root);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'typekv-stamp-'));
  for (const folder of ['docs', 'node_modules', 'new-folder', 'reports']) mkdirSync(join(root, folder));
  writeFileSync(join(root, '.gitignore'), 'node_modules\n/.cache/\n/reports/\n');
  writeFileSync(join(root, 'docs', 'a.md'), '# A');
  const first = stamp();
  writeSite(join(root, 'site'), new Map([['a.html', 'A']]));
  first.save();
});
afterEach(() => rmSync(root, { recursive: true }));

test('a site is current if nothing has changed, but not for other options', () => {
  expect([stamp().isCurrent(), stamp({ withoutSolutions: true }).isCurrent()]).toEqual([true, false]);
});

test.each([
  'docs/a.md',
  'docs/new.md',
  'new-folder/a.ts',
  'README.md',
  'node_modules/.package-lock.json',
  'site/a.html',
])('a site is outdated after %s is written', (path) => {
  writeFileSync(join(root, path), 'Another text');
  expect(stamp().isCurrent()).toBe(false);
});

test.each(['reports/a.html', 'site/open.html'])('a site stays current after %s is written', (path) => {
  writeFileSync(join(root, path), 'Another text');
  expect(stamp().isCurrent()).toBe(true);
});

test.each(['docs/a.md', 'site/a.html', 'site'])('a site is outdated after %s is removed', (path) => {
  rmSync(join(root, path), { recursive: true });
  expect(stamp().isCurrent()).toBe(false);
});

test.each(['null', '{}', '[7]', '["a\\u0000"]', '["a.h'])(
  'a site whose list of files is %s is written again',
  (list) => {
    writeFileSync(join(root, 'site', MANIFEST), list);
    const second = stamp();
    expect(second.isCurrent()).toBe(false);
    writeSite(join(root, 'site'), new Map([['a.html', 'A']]));
    second.save();
    expect(filesOfSite(join(root, 'site'))).toEqual(['a.html']);
  },
);
