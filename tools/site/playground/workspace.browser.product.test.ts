/**
 * Goal: a student can work in the playground for hours, with room for the code and without losing the place.
 * Method: use it in a window of 1280 × 800 pixels.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Locator, Page } from 'playwright-core';

import { describeInBrowser } from '#harness/report/testing/chromium';

import { PlaygroundSite, SOLUTION, codeIn, paste, untilShown } from './testing/playground-site';

describeInBrowser('the workspace of the playground', () => {
  let site: PlaygroundSite;

  async function open(hash = '', without = ['grader.js']): Promise<Page> {
    const tab = await site.openTab({ path: `playground.html${hash}`, without });
    await tab.setViewportSize({ width: 1280, height: 800 });
    return tab;
  }
  const untilTask = (tab: Page, number: number): Promise<void> =>
    tab.getByRole('heading', { name: `Task ${number}:` }).waitFor();
  const boxOf = async (shown: Locator): Promise<Record<'x' | 'y' | 'width' | 'height', number>> =>
    (await shown.boundingBox())!;
  const scrollTop = (tab: Page): Promise<number> => tab.evaluate(`document.querySelector('.task-text').scrollTop`);

  beforeAll(async () => (site = await PlaygroundSite.start()));
  afterEach(() => site.reset());
  afterAll(() => site.close());

  test('after a failure, 20 lines of code and the marked line are visible', async () => {
    const tab = await open('#lab1/task-2', []);
    await paste(tab, 'standalone-storage.ts', SOLUTION['standalone-storage.ts']!.replace('sync: true', 'sync: false'));
    await paste(tab, 'raw-api.ts', SOLUTION['raw-api.ts']!);
    await tab.getByRole('button', { name: 'Results', exact: true }).click();
    await tab.getByRole('button', { name: 'Test this task' }).click();
    await tab.locator('#outcome .story').first().waitFor();
    const [editor, marked] = [await boxOf(tab.locator('.cm-scroller')), await boxOf(tab.locator('.marked-line'))];
    expect(await tab.locator('.marked-line').textContent()).toContain('write(');
    expect(editor.height / marked.height).toBeGreaterThanOrEqual(20);
    expect(marked.y).toBeGreaterThan(editor.y);
    expect(marked.y + marked.height).toBeLessThan(Math.min(editor.y + editor.height, 800));
  });

  test('each task has an address, and Back and Forward follow the tasks', async () => {
    const tab = await open('#lab1');
    await tab.getByRole('button', { name: 'Task 3:' }).click();
    expect(tab.url()).toMatch(/#lab1\/task-3$/);
    await tab.getByRole('combobox', { name: 'Part' }).selectOption('lab2ab');
    await tab.getByRole('tab', { name: 'log.ts' }).waitFor();
    await tab.goBack();
    await untilTask(tab, 3);
    await tab.goBack();
    await untilTask(tab, 1);
    await tab.goForward();
    await untilTask(tab, 3);
  });

  test('without an address, it returns to the task, the file and the line', async () => {
    const first = await open('#lab2b/task-2');
    await paste(first, 'apply.ts', 'first;\nsecond;\nthird;');
    await first.keyboard.press('ArrowUp');
    await first.locator('.cm-activeLine', { hasText: 'second' }).waitFor();
    await first.close();
    const tab = await open();
    expect(tab.url()).toMatch(/#lab2b\/task-2$/);
    expect(await tab.locator('.cm-activeLine').textContent()).toBe('second;');
  });

  test('a link of a task opens the lesson beside the code, and the task keeps its place', async () => {
    writeFileSync(join(site.home, 'lab1.html'), '<!doctype html><p>A lesson</p>');
    const tab = await open('#lab1/task-1');
    const link = tab.locator('.task-text p a[href^="lab1.html#"]').last();
    await link.scrollIntoViewIfNeeded();
    const [before, href] = [await scrollTop(tab), await link.getAttribute('href')];
    await link.click();
    await tab.frameLocator('iframe[title=Lesson]').getByText('A lesson').waitFor();
    expect(tab.frame('typekv-lesson')!.url()).toContain(href);
    await tab.getByRole('button', { name: 'Back to the task' }).click();
    expect(await scrollTop(tab)).toBe(before);
  });

  test('a click in the lesson closes the Files menu', async () => {
    writeFileSync(join(site.home, 'lab1.html'), '<!doctype html><p>A lesson</p>');
    const tab = await open('#lab1/task-1');
    await tab.locator('.task-text p a[href^="lab1.html#"]').last().click();
    const lesson = tab.frameLocator('iframe[title=Lesson]').getByText('A lesson');
    await lesson.waitFor();
    await tab.getByText('Files', { exact: true }).click();
    await lesson.click();
    await tab.getByRole('button', { name: 'Download as zip' }).waitFor({ state: 'hidden' });
  });

  test('a pane is resized with the mouse and with keys, and is closed and opened', async () => {
    const tab = await open();
    const [task, divider] = [tab.locator('#task'), tab.getByRole('separator', { name: 'Width of the task' })];
    await divider.hover();
    await tab.mouse.down();
    await tab.mouse.move(640, 400);
    await tab.mouse.up();
    expect((await boxOf(divider)).x).toBeCloseTo(640, -1);
    await divider.press('ArrowLeft');
    expect((await boxOf(divider)).x).toBeLessThan(600);
    await divider.press('Enter');
    expect((await boxOf(tab.locator('#editor'))).width).toBeGreaterThan(1200);
    await tab.keyboard.press('Enter');
    expect(await task.isVisible()).toBe(true);
  });

  test('a reset asks first, and can be undone', async () => {
    const tab = await open();
    const askToReset = async (): Promise<void> => {
      await tab.getByText('Files', { exact: true }).click();
      await tab.getByRole('button', { name: 'Reset this file' }).click();
    };
    await paste(tab, 'raw-api.ts', 'mine;');
    await askToReset();
    await tab.keyboard.press('Enter');
    await tab.getByText('Cancelled').waitFor();
    expect(await codeIn(tab)).toBe('mine;');
    await askToReset();
    await tab.getByRole('button', { name: 'Reset', exact: true }).click();
    await tab.getByText('Reset labs/lab1/raw-api.ts.').waitFor();
    expect(await codeIn(tab)).not.toContain('mine;');
    await tab.getByRole('textbox', { name: 'Code' }).press('Control+z');
    expect(await codeIn(tab)).toBe('mine;');
  });

  test('a completion imports its name', async () => {
    const tab = await open('', []);
    await paste(tab, 'raw-api.ts', 'export const limit = MAX_KEY_B');
    await tab.locator('.cm-lintRange-error').waitFor();
    await tab.keyboard.press('Control+Space');
    // While new completions are computed, the list of the earlier ones ignores clicks.
    const list = tab.locator('.cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled)');
    await list.getByRole('option', { name: 'MAX_KEY_BYTES' }).click();
    await untilShown(tab, "import { MAX_KEY_BYTES } from '#kit/limits';");
    await untilShown(tab, 'export const limit = MAX_KEY_BYTES');
  });
});
