/**
 * Goal: a student can write a part in the browser, from the first edit to the points.
 * Method: open the playground from disk in a browser, and use it as a student would.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Locator, Page } from 'playwright-core';

import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser } from '#harness/report/testing/chromium';

import { accessibilityProblems, overflowOf } from './testing/page-checks';
import { readPickedFolder, saveInFolder } from './testing/picked-folder';
import { GRADED_TEST, PlaygroundSite, SOLUTION, paste, untilShown } from './testing/playground-site';

const MISTAKE = "throw new Error('a <b>mistake</b>');";

const MANUAL = readFileSync(join(PROJECT_ROOT, 'docs', 'playground.md'), 'utf8');

/** Checks that the manual names a control with these words, and returns them. */
function inManual(words: string): string {
  expect(MANUAL).toContain(`**${words}**`);
  return words;
}

/** Clicks in one step. A grade that ends replaces the buttons of its results, so it can lose a click of the mouse. */
function clickDuringGrade(button: Locator): Promise<void> {
  return button.dispatchEvent('click');
}

describeInBrowser('the playground', () => {
  let site: PlaygroundSite;
  let page: Page;

  beforeAll(async () => {
    site = await PlaygroundSite.start({ hasReference: true });
    page = await site.openTab();
  });
  afterAll(() => site.close());

  test('the first steps lead to passing tests, and the next task follows, also after a reload', async () => {
    const task = page.getByRole('region', { name: 'Task', exact: true });
    const openFile = (): Promise<string | null> => page.getByRole('tab', { selected: true }).textContent();
    expect(await task.getByRole('heading').first().textContent()).toMatch(/^Task 1/);
    expect(await task.getByRole('link', { name: 'Read the lesson' }).getAttribute('href')).toBe('lab1.html');
    expect(await openFile()).toBe('standalone-storage.ts');
    expect(await page.locator('.cm-activeLine').textContent()).toContain('StandaloneStorage.constructor');
    expect(await task.textContent()).not.toMatch(/0 of \d/);

    const stubOf = (name: string): string => `throw new NotImplemented('lab1: StandaloneStorage.${name}');`;
    const written = readFileSync(join(PROJECT_ROOT, 'labs', 'lab1', 'standalone-storage.ts'), 'utf8')
      .replace(/constructor\(engine[^}]*\}/, (await task.getByText(/^constructor\(/).textContent())!)
      .replace(stubOf('start'), 'return this.engine.open();')
      .replace(stubOf('stop'), 'return this.engine.close();')
      .replace(stubOf('write'), 'return this.engine.write(batch, { sync: true });')
      .replace(stubOf('reader'), 'return this.engine.snapshot();');
    await paste(page, 'standalone-storage.ts', written);
    await task.getByRole('button', { name: inManual('Test this task') }).click();
    await page.getByText(/^\d+ of \d+ points/).waitFor();
    expect(await task.getByRole('heading').first().textContent()).toMatch(/^Task 2/);
    expect(await openFile()).toBe('raw-api.ts');
    expect(
      await page.getByRole('region', { name: 'A run of your code' }).getByRole('listitem').count(),
    ).toBeGreaterThan(1);

    await page.reload();
    expect(await task.getByRole('heading').first().textContent()).toMatch(/^Task 2/);
    expect(await openFile()).toBe('raw-api.ts');
  });

  test('with a failure on a phone, hints are closed, axe finds nothing serious, and the console is clean', async () => {
    const size = page.viewportSize()!;
    await page.setViewportSize({ width: 390, height: 664 });
    await page.getByRole('button', { name: 'Test this task' }).click();
    await page.getByText(/^0 of \d+ points/).waitFor();
    expect(await page.locator('details[open]').count()).toBe(0);
    expect(await overflowOf(page)).toBe(0);
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(site.complaints).toEqual([]);
    await page.setViewportSize(size);
  });

  test('a long line does not hide the starts of others', async () => {
    await paste(page, 'raw-api.ts', `first;\n${'long '.repeat(100)}`);
    const hidden = await page.locator('.cm-scroller').evaluate((scroller) => {
      const { scrollWidth, clientWidth } = scroller as unknown as Readonly<
        Record<'scrollWidth' | 'clientWidth', number>
      >;
      return scrollWidth - clientWidth;
    });
    expect(hidden).toBe(0);
  });

  test('a failing run opens in the debugger, with the code as it is now', async () => {
    await paste(page, 'standalone-storage.ts', SOLUTION['standalone-storage.ts']!);
    await paste(page, 'raw-api.ts', SOLUTION['raw-api.ts']!.replace(/(function rawGet\(.*\{\n)/, `$1${MISTAKE}\n`));
    await page.keyboard.press('Control+Enter');
    await clickDuringGrade(page.getByRole('button', { name: GRADED_TEST }));
    const opened = page.waitForEvent('popup');
    await page.getByRole('button', { name: 'Debug the run' }).click();
    const debugged = await opened;
    await debugged.locator('.story-broken', { hasText: 'a <b>mistake</b>' }).waitFor();
    await debugged.close();
    expect(site.complaints).toEqual([]);
  });

  test('the link of a figure opens the debugger, and names the command for the same run', async () => {
    const tab = await site.openTab({ path: 'debugger.html#lab2ac/free-run-3-2' });
    await tab.getByText('npx typekv debug lab2ac --stores 3 --clients 2').waitFor();
    await tab.frameLocator('iframe').getByText('No property is violated').first().waitFor();
    await tab.close();
    expect(site.complaints).toEqual([]);
  });

  test('code is graded, a failure leads to its line, and the fix earns points and survives a reload', async () => {
    await paste(page, 'standalone-storage.ts', SOLUTION['standalone-storage.ts']!);
    await paste(page, 'raw-api.ts', SOLUTION['raw-api.ts']!.replace(/(function rawGet\(.*\{\n)/, `$1${MISTAKE}\n`));

    await page.keyboard.press('Control+Enter');
    const card = page.getByRole('region', { name: 'Test', exact: true });
    await clickDuringGrade(page.getByRole('button', { name: GRADED_TEST }));
    expect(await card.textContent()).toContain('Error: a <b>mistake</b>');
    await clickDuringGrade(card.getByRole('button', { name: 'labs/lab1/raw-api.ts' }));
    await page.keyboard.press('Home');
    await page.keyboard.press('Shift+End');
    await page.keyboard.press('Delete');

    await clickDuringGrade(card.getByRole('button', { name: 'Run only this test' }));
    await page.getByText('3 of 3 points').waitFor();
    expect(site.complaints).toEqual([]);

    // Block the grader's script to speed up the reload: the rest of the test needs only the editor.
    await page.route(/grader\.js$/, (route) => route.abort());

    await page.reload();
    await page.getByRole('textbox', { name: 'Code' }).press('Control+Home');
    await untilShown(page, SOLUTION['raw-api.ts']!.split('\n')[1]!);
  });

  test('a student skips ahead as the manual says, and the choice and its ticks survive a reload', async () => {
    const tab = await site.openTab({ path: 'playground.html#lab2b' });
    const folder = join(PROJECT_ROOT, 'reference', 'lab2b');
    await tab.getByLabel('Open a folder', { exact: true }).setInputFiles(folder);
    await tab.getByText(`${readdirSync(folder).length} files replaced`).waitFor();
    const box = tab.getByRole('checkbox', { name: inManual('Take earlier parts from the reference') });
    await box.check();
    await tab.reload();
    expect(await box.isChecked()).toBe(true);
    const run = tab.getByRole('button', { name: inManual('Test this task') });
    const step = tab.getByRole('button', { name: 'Task 1:' });
    await step.click();
    await run.click();
    await tab.getByText(/^\d+ of \d+ points/).waitFor();
    await tab.reload();
    expect(await step.textContent()).toBe('1 ✓');
    await box.uncheck();
    expect(await step.textContent()).toBe('1 ?');
    await tab.close();
  });

  test('each button that the manual names has these words', async () => {
    const tab = await site.openTab({ path: 'playground.html#lab1/task-1', without: ['grader.js'] });
    await tab.getByText('Files', { exact: true }).click();
    const labels = await tab.locator('main :is(button, summary, label)').allTextContents();
    await tab.close();
    // The other bold texts are the titles of items, which end with a full stop.
    const named = [...MANUAL.matchAll(/\*\*(.+?)\*\*/g)].flatMap(([, text]) =>
      text!.endsWith('.') ? [] : text!.split(', '),
    );
    expect(named).toContain('Reset this file');
    expect(labels.map((label) => label.replace('…', '').trim())).toEqual(expect.arrayContaining(named));
  });

  test('the command line continues with a saved folder, and gives the same points', async () => {
    const { home } = site;
    const tab = await site.openTab({ isServed: true, without: ['grader.js'] });
    for (const [name, text] of Object.entries(SOLUTION)) await paste(tab, name, text);
    await saveInFolder(tab);
    await tab.getByText('Saved in labs/').waitFor();
    const saved = await readPickedFolder(tab);
    await tab.close();
    expect(Object.keys(saved)).toContain('labs/lab1/raw-api.ts');
    for (const [path, text] of Object.entries(saved)) {
      mkdirSync(dirname(join(home, path)), { recursive: true });
      writeFileSync(join(home, path), text);
    }
    const [solution, results] = ['labs', 'results.json'].map((name) => join(home, name));
    const words = [
      'grade',
      'lab1',
      '--solution',
      solution!,
      '--test',
      GRADED_TEST,
      '--json',
      results!,
      '--no-type-check',
      '--fresh',
    ];
    execFileSync(process.execPath, ['typekv', ...words], { cwd: PROJECT_ROOT });
    expect(JSON.parse(readFileSync(results!, 'utf8'))).toMatchObject({ earned: 3, possible: 3 });
  });
});
