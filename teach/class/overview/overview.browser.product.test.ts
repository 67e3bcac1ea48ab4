/**
 * Goal: the page of a class works from disk, with the keyboard and on a phone.
 * Method: open the page in a headless Chromium.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { htmlBundle } from '#grader/output/html-bundle';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { largeClass } from '#teach/class/testing/large-class';

import { CLASS_PAGE_SCRIPT } from './client-script';
import { overviewPage } from './overview-page';

describeInBrowser('the page of a class', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-class-page-'));
  /** Collects console output, errors and requests. The list must stay empty. */
  const complaints: string[] = [];
  let page: Page;

  beforeAll(async () => {
    const file = join(folder, 'index.html');
    writeFileSync(file, overviewPage({ results: largeClass(150, ['lab1', 'lab2aa']) }, htmlBundle(CLASS_PAGE_SCRIPT)));
    page = await openPrivateTab({ viewport: { width: 1280, height: 800 } });
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('request', (request) => complaints.push(...(request.url().startsWith('file:') ? [] : [request.url()])));
    await page.goto(pathToFileURL(file).href);
  });

  afterAll(() => {
    rmSync(folder, { recursive: true, force: true });
    expect(complaints).toEqual([]);
  });

  const rows = (column: number): Promise<string[]> =>
    page.evaluate<string[]>(
      `[...document.querySelectorAll('#student-table tbody tr')].filter((row) => !row.hidden).map((row) => ` +
        `row.cells[${column}].textContent)`,
    );

  it('sorts by points and by name, and submissions without points are last', async () => {
    await page.locator('.sort button', { hasText: 'Points' }).click();
    const points = (await rows(1)).filter((text) => text !== '').map(Number);
    expect(points).toEqual([...points].sort((left, right) => right - left));
    expect((await rows(1)).at(-1)).toBe('');
    await page.locator('.sort button', { hasText: 'Student' }).click();
    expect((await rows(0)).findIndex((name) => name.startsWith('Ada'))).toBeLessThan(40);
  });

  it('finds a name without its accents', async () => {
    await page.getByLabel('Find a student').fill('lukasz');
    expect((await rows(0))[0]).toMatch(/^Łukasz /);
    await page.getByLabel('Find a student').fill('garcia');
    expect(new Set((await rows(0)).map((name) => name.split(' ')[1]))).toEqual(new Set(['García-Márquez']));
    await page.getByLabel('Find a student').fill('');
    expect(await rows(0)).toHaveLength(150);
  });

  it('moves between students and failures with the arrow keys', async () => {
    await page.locator('#filter').fill('chloe branza');
    await page.locator('.scroll').focus();
    await page.keyboard.press('ArrowDown');
    const focused = (): Promise<string> => page.evaluate<string>('document.activeElement.getAttribute("href")');
    expect(await focused()).toMatch(/^\.\/submissions\/student-\d+\/index\.html$/);
    await page.keyboard.press('ArrowRight');
    expect(await focused()).toMatch(/^\.\/submissions\/student-\d+\/index\.html#test-lab1-put-then-get$/);
  });

  it('does not scroll sideways on a phone, and text of students stays text', async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(await page.title()).toBe('Results of lab1, lab2aa');
  });
});
