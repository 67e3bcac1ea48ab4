/**
 * Goal: every local link of every kind of page leads somewhere, and the marks of a class's overview lead where its
 * legend says. Method: write the site, and grade a class from Moodle with each kind of failure. Check the files, and
 * click through the overview in a headless Chromium. The tests of `term` and `exam` apply `deadLinks` to their pages.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInNewContext } from 'node:vm';

import { strToU8, unzipSync, zipSync } from 'fflate';
import type { Page } from 'playwright-core';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { folderForFile } from '#harness/testing/fixtures';
import { deadLinks, linksIn } from '#teach/testing/dead-links';
import { PARTS } from '#kit/parts';
import { writeFiles } from '#server/system/files';
import { FREE_PLAY_PAGE } from '#tools/site/figures';
import { writeOurSite } from '#tools/site/testing/our-site';

import { runTypekv } from './cli/testing/run-typekv';

const folder = folderForFile();

interface SearchData {
  readonly index: { readonly storedFields: Readonly<Record<string, { readonly address: string }>> };
  readonly tests: Readonly<Record<string, { readonly address: string }>>;
}

test('each link of the site and each result of its search leads somewhere', async () => {
  const output = join(folder, 'site');
  await writeOurSite(output);
  const window: { TYPEKV_SEARCH?: SearchData } = {};
  runInNewContext(readFileSync(join(output, 'assets', 'search-index.js'), 'utf8'), { window });
  const { index, tests } = window.TYPEKV_SEARCH!;
  const results = [...Object.values(index.storedFields), ...Object.values(tests)];
  const scripted = results.map(({ address }) => ({ page: 'index.html', address }));
  const routes = {
    'playground.html': (fragment: string) => PARTS.some(({ name }) => name === fragment),
    [FREE_PLAY_PAGE]: (fragment: string) =>
      /^\w+\/free-run-\d-\d$/.test(fragment) || CATALOGUE.some(({ id }) => id === fragment),
  };
  expect(scripted.length).toBeGreaterThan(500);
  expect(deadLinks(output, { scripted, routes })).toEqual([]);
});

/** A student's files of lab1, under the names that Moodle gives them. */
function handIn(student: string, source: string, change = (text: string) => text): [string, Uint8Array][] {
  return ['raw-api.ts', 'standalone-storage.ts'].map((name) => [
    `${student}_assignsubmission_file/${name}`,
    strToU8(change(readFileSync(join(PROJECT_ROOT, source, 'lab1', name), 'utf8'))),
  ]);
}

describeInBrowser('the pages of a class', () => {
  const out = join(folder, 'grades');
  let page: Page;
  const openOverview = (): Promise<unknown> => page.goto(pathToFileURL(join(out, 'index.html')).href);

  beforeAll(async () => {
    const files = [
      ...handIn('Ada_101', 'reference'),
      ...handIn('Ben_102', 'labs', (text) => `${text}\nexport const isBegun = true;\n`),
      ...handIn('Cem_103', 'reference', (text) => text.replaceAll('sync: true', 'sync: false')),
      ...handIn('Dee_104', 'reference', (text) => `${text}\nexport const =`),
      ['Eva_105_assignsubmission_file/kv.zip', strToU8('PK damaged')] as const,
    ];
    const [download, roster] = [join(folder, 'download.zip'), join(folder, 'roster.csv')];
    writeFileSync(download, zipSync(Object.fromEntries(files)));
    writeFileSync(roster, 'name\nAda\nBen\nCem\nDee\nEva\nFay\n');
    const options = ['--parts', 'lab1', '--seeds', '1', '--workers', '1', '--allow-no-sandbox'];
    expect((await runTypekv('class', download, '--out', out, '--roster', roster, ...options)).stderr).toBe('');
    page = await openPrivateTab();
  });

  test('each link of the overview, of the pages of students and of their reports leads somewhere', () => {
    expect(linksIn(out).filter(({ page }) => page.includes('reports'))).not.toEqual([]);
    expect(linksIn(out)).toContainEqual({ page: 'index.html', address: './submissions/fay/index.html' });
    expect(deadLinks(out)).toEqual([]);
  });

  test("each link of a student's feedback leads to a file of that feedback", () => {
    const archives = Object.values(unzipSync(readFileSync(join(out, 'feedback-moodle.zip'))));
    const homes = archives.map((archive, i) => {
      const home = join(folder, `feedback-${i}`);
      writeFiles(home, new Map(Object.entries(unzipSync(archive))));
      return home;
    });
    expect(homes.flatMap(linksIn).filter(({ address }) => address.includes('reports/'))).not.toEqual([]);
    expect(homes.flatMap((home) => deadLinks(home))).toEqual([]);
  });

  test("a cross opens its report, or else its test on the student's page", async () => {
    await openOverview();
    const crosses = page.locator('#student-table td.fail');
    expect(await crosses.locator('a').count()).toBe(await crosses.count());
    const places = {
      Ben: 'tr:target :text("not implemented")',
      Cem: '#trace',
      Dee: 'tr:target :text("does not load")',
    };
    for (const [name, place] of Object.entries(places)) {
      await openOverview();
      await page.locator('#student-table tr', { hasText: name }).getByRole('link', { name: '✗' }).last().click();
      await page.locator(place).first().waitFor();
    }
  });

  test("a test's heading is a link if the test has a section, and opens it", async () => {
    await openOverview();
    const headings = await page.locator('th.test a').all();
    expect(headings).toHaveLength(await page.locator('#tests article[id]').count());
    for (const heading of headings) {
      await heading.click();
      expect(await page.locator('article:target code').innerText()).toBe(`lab1/${await heading.textContent()}`);
    }
  });

  test('a syntax error is named with its place where the instructor is asked to look', async () => {
    await openOverview();
    expect(await page.locator('#attention li', { hasText: 'Dee' }).innerText()).toMatch(/does not load: .*\.ts:\d+/);
  });
});
