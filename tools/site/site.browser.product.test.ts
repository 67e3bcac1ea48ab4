/**
 * Goal: a visitor can start from the first screen, finds their way in the lessons, and meets no barrier or error.
 * Method: build our site, open its pages from disk in a browser, and check them with axe.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';

import { accessibilityProblems, overflowOf, watchConsole } from './playground/testing/page-checks';
import { writeOurSite } from './testing/our-site';

const PHONE = { width: 390, height: 664 };
const LAPTOP = { width: 1280, height: 720 };

describeInBrowser('the site', () => {
  const complaints: string[] = [];
  let output: string;
  let page: Page;
  const open = (path: string): Promise<unknown> => page.goto(`${pathToFileURL(output).href}/${path}`);

  beforeAll(async () => {
    output = mkdtempSync(join(tmpdir(), 'typekv-site-'));
    await writeOurSite(output);
    // Otherwise the first page's figure plays by itself, and axe can measure the contrast of a text that is fading in.
    page = await openPrivateTab({ viewport: PHONE, reducedMotion: 'reduce' });
    watchConsole(page, complaints);
  });
  afterAll(() => rmSync(output, { recursive: true, force: true }));

  test.each(['index.html', 'course.html', 'lab1.html'])(
    '%s fits a phone, axe finds nothing serious, and the console is clean',
    async (path) => {
      await open(path);
      expect(await overflowOf(page)).toBe(0);
      expect(await accessibilityProblems(page)).toEqual([]);
      expect(complaints.splice(0)).toEqual([]);
    },
  );

  test('the first screen of a laptop has the button of the story, and the three ways to start', async () => {
    await page.setViewportSize(LAPTOP);
    await open('index.html');
    const ways = await page.locator('.opening > ul a').all();
    const addresses = await Promise.all(ways.map((way) => way.getAttribute('href')));
    const boxes = await Promise.all(
      [page.locator('.opening button:visible'), ...ways].map((each) => each.boundingBox()),
    );
    await page.setViewportSize(PHONE);
    expect(addresses).toEqual(['playground.html', 'start.html', 'instructors.html']);
    expect(Math.max(...boxes.map((box) => box!.y + box!.height))).toBeLessThan(LAPTOP.height);
  });

  test('on a phone, a bar names the section in view, and leads to the others', async () => {
    await open('lab1.html#task-3-scans');
    await page.locator('.contents').getByRole('button', { name: 'Task 3: scans' }).click();
    await page.locator('.contents').getByRole('link', { name: 'The problem', exact: true }).click();
    await page.locator('.contents').getByRole('button', { name: 'The problem', expanded: false }).waitFor();
  });

  test('on a phone, no table squeezes a sentence into a narrow column', async () => {
    for (const path of ['lab2a.html', 'grading.html']) {
      await open(path);
      const widths = await page.evaluate<number[]>(
        `[...document.querySelectorAll('td')].filter((cell) => cell.textContent.length > 40 && cell.checkVisibility())
          .map((cell) => cell.offsetWidth)`,
      );
      expect(widths.length).toBeGreaterThan(0);
      expect(Math.min(...widths)).toBeGreaterThan(PHONE.width / 3);
    }
  });

  test('on a phone, the comments of code examples are in sight without scrolling sideways', async () => {
    for (const path of ['lab1.html', 'lab2b.html', 'tour.html', 'write-a-lab.html']) {
      await open(path);
      const edges = await page.evaluate<number[]>(
        `[...document.querySelectorAll('.code-comment')].map((comment) => comment.getBoundingClientRect().right)`,
      );
      expect(edges.length).toBeGreaterThan(0);
      expect(Math.max(...edges)).toBeLessThan(PHONE.width);
    }
  });

  test('a link to the heading of a closed block opens it, and a link to rules or hints opens nothing', async () => {
    const openBlocks = (): Promise<number> => page.locator('details.hint[open]').count();
    await open('lab2ab.html#pipelining');
    await open('lab2ab.html#sending-never-ends');
    expect(await openBlocks()).toBe(0);
    await open('lab2ab.html#where-we-differ-from-the-paper');
    await page.locator('#where-we-differ-from-the-paper + details[open]').waitFor();
    await open('lab3b.html#where-we-differ-from-the-paper');
    expect(await openBlocks()).toBe(1);
  });

  test('a button copies its command', async () => {
    await open('index.html');
    await page.locator('.command', { hasText: 'typekv cluster' }).getByRole('button').click();
    await page.getByText('Copied').waitFor();
    await page.getByRole('combobox').press('ControlOrMeta+v');
    expect(await page.getByRole('combobox').inputValue()).toBe('npx typekv cluster');
  });

  test('the chosen theme applies to the next page, and is stored as released versions store it', async () => {
    await open('index.html');
    await page.locator('#theme').click();
    await open('course.html');
    const themes = await page.evaluate(
      `[localStorage.getItem('typekv-theme'), document.documentElement.dataset.theme]`,
    );
    await page.evaluate('localStorage.clear()');
    expect(themes).toEqual(['dark', 'dark']);
  });

  test('the first result of a search is in the lesson that teaches the term', async () => {
    const lessons = {
      linearizable: 'lab1',
      election: 'lab2aa',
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

  test('an Enter that is pressed while the index loads opens the first result', async () => {
    await open('course.html');
    // In one task of the page, so that the index cannot load between the keys.
    await page.evaluate(`{
      const field = document.querySelector('#searchField');
      field.focus();
      field.value = 'two-phase commit';
      field.dispatchEvent(new Event('input'));
      field.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' }));
    }`);
    await page.waitForURL(/lab4b\.html/);
  });

  test('after Escape, an arrow or a click shows the results again', async () => {
    await open('course.html');
    const field = page.getByRole('combobox');
    await field.fill('lease');
    for (const reopen of [() => field.press('ArrowDown'), () => field.click()]) {
      await page.getByRole('listbox').waitFor();
      await field.press('Escape');
      expect(await page.getByRole('listbox').isVisible()).toBe(false);
      await reopen();
      expect(await page.getByRole('listbox').isVisible()).toBe(true);
    }
  });

  test('a hint is still open after Back, and no other one is', async () => {
    await open('lab1.html');
    const hint = page.locator('details.hint').nth(2);
    await hint.locator('summary').first().click();
    await page.evaluate('new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))');
    await open('course.html');
    await page.goBack();
    expect([await hint.getAttribute('open'), await page.locator('details.hint[open]').count()]).toEqual(['', 1]);
  });
});
