/**
 * Goal: a visitor can start from the first screen, finds lessons, and meets no barrier and no error.
 * Method: build our site, open its pages from disk in a browser, and check them with axe.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { type Browser, type Page, chromium } from 'playwright-core';

import { CHROMIUM, describeInBrowser } from '#harness/report/testing/chromium';

import { buildSite } from './build-site';
import { accessibilityProblems, overflowOf, watchConsole } from './playground/testing/page-checks';

const PHONE = { width: 390, height: 664 };

describeInBrowser('the site', () => {
  const complaints: string[] = [];
  let output: string;
  let browser: Browser;
  let page: Page;
  const open = (path: string): Promise<unknown> => page.goto(pathToFileURL(join(output, path)).href);

  beforeAll(async () => {
    output = mkdtempSync(join(tmpdir(), 'typekv-site-'));
    await buildSite({ output });
    browser = await chromium.launch(CHROMIUM);
    page = await browser.newPage({ viewport: PHONE });
    page.setDefaultTimeout(120_000);
    watchConsole(page, complaints);
  });
  afterAll(async () => {
    await browser.close();
    rmSync(output, { recursive: true, force: true });
  });

  test.each(['index.html', 'course.html', 'lab1.html'])(
    '%s fits a phone, axe finds nothing serious, and the console is clean',
    async (path) => {
      await open(path);
      expect(await overflowOf(page)).toBe(0);
      expect(await accessibilityProblems(page)).toEqual([]);
      expect(complaints.splice(0)).toEqual([]);
    },
  );

  test('the first screen of a phone has the three ways to start, and the beginning of the figure', async () => {
    await open('index.html');
    const ways = await page.locator('.opening > ul a').all();
    const addresses = await Promise.all(ways.map((way) => way.getAttribute('href')));
    expect(addresses).toEqual(['playground.html', 'start.html', 'instructors.html']);
    expect((await page.locator('.opening > ul + figure').boundingBox())!.y).toBeLessThan(PHONE.height - 150);
  });

  test('the first result of a search is in the lesson that teaches the term', async () => {
    const lessons = {
      linearizable: 'lab1',
      election: 'lab2a',
      split: 'lab3b',
      'two-phase commit': 'lab4b',
      lease: 'lab5b',
    };
    await open('course.html');
    const found: Record<string, string | undefined> = {};
    for (const term of Object.keys(lessons)) {
      await page.getByRole('combobox').fill('');
      await page.getByRole('listbox').waitFor({ state: 'hidden' });
      await page.getByRole('combobox').fill(term);
      const address = await page.getByRole('option').first().getAttribute('href');
      found[term] = /([\w/]+)\.html/.exec(address!.slice('./'.length))?.[1];
    }
    expect(found).toEqual(lessons);
    expect(await accessibilityProblems(page)).toEqual([]);
    await page.getByRole('combobox').fill('zzzzqq');
    await page.getByText('No results').waitFor();
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(complaints).toEqual([]);
  });
});
