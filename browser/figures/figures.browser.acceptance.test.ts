/**
 * Goal: a figure in a page is a running system that the reader can change.
 * Method: open the page from disk in a headless Chromium.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { type BrowserContext, type Page, chromium } from 'playwright-core';

import { PROJECT_ROOT } from '#grader/root';
import { CHROMIUM, describeInBrowser } from '#harness/report/testing/chromium';

import { bundle } from '../build/bundle';

import { SCENES } from './scenes/all';

describeInBrowser('the figures', () => {
  // The timeout is long, because a browser is slow on a busy machine.
  const folder = mkdtempSync(join(tmpdir(), 'typekv-figures-'));
  const complaints: string[] = [];
  let browser: BrowserContext;
  let page: Page;

  beforeAll(async () => {
    const [live, recorded, worker] = await Promise.all(
      ['page/live.ts', 'page/recorded.ts', 'worker/worker.ts'].map((file) => bundle(`browser/figures/${file}`)),
    );
    writeFileSync(join(folder, 'live.js'), live!);
    writeFileSync(join(folder, 'recorded.js'), recorded!);
    writeFileSync(join(folder, 'figure-worker.js'), `figureProgram = ${JSON.stringify(worker!)};`);
    const figures = SCENES.map(
      ({ name, spanMs }) =>
        `<figure data-simulation="${name}" data-span-ms="${spanMs}"><div class="picture"></div></figure>`,
    );
    for (const kind of ['live', 'recorded']) {
      const script = `<script src="${kind}.js" data-assets="."></script>`;
      writeFileSync(
        join(folder, `${kind}.html`),
        `<!doctype html><meta charset="utf-8"><title>Figures</title>${figures.join('')}${script}`,
      );
    }
    browser = await chromium.launchPersistentContext(join(folder, 'profile'), CHROMIUM);
    page = await browser.newPage();
    // A figure runs its simulation in real time, and gets little processor time on a busy machine.
    page.setDefaultTimeout(120_000);
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(pathToFileURL(join(folder, 'live.html')).href);
  });

  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each(SCENES)('$name runs', async ({ name, recordings }) => {
    const figure = page.locator(`[data-simulation="${name}"]`);
    await figure.getByText('Run it').click();
    await figure.getByText('Faster').click({ force: true, clickCount: 2 });
    await figure.locator('svg .outcome').waitFor({ state: 'attached' });
    // Some scenes send no message until the reader presses a button.
    const first = figure.locator(`[data-id="${recordings[0].presses[0]?.button ?? 'faster'}"]`);
    await first.click({ force: true });
    await figure.locator('svg .message').first().waitFor({ state: 'attached' });
    expect(await figure.locator('.controls').textContent()).not.toMatch(/Error|The end/);
    // Remove the figure from view, which pauses it.
    await figure.evaluate((element) => element.setAttribute('hidden', ''));
    expect(complaints).toEqual([]);
  });

  test('a reader kills the leader, and another store takes over', async () => {
    const figure = page.locator('[data-simulation="leader-dies"]');
    await figure.evaluate((element) => element.removeAttribute('hidden'));
    await figure.getByText('Start again').click();
    await figure.locator('.picture:not([aria-busy])').waitFor();
    await figure.getByText('Faster').click();
    await figure.getByText('leader, term 1').waitFor();
    await figure.getByRole('button', { name: 'Kill the leader' }).click();
    await figure.getByText('Restart', { exact: true }).waitFor();
    // The figure pauses by itself when the client has its answer.
    await figure.getByText('Continue').waitFor();
    await figure.getByText(/was killed, and store \d leads now\. The client got its answer/).waitFor();
    expect(complaints).toEqual([]);
  });

  test('a reader goes back to the time before a crash, and decides again', async () => {
    const figure = page.locator('[data-simulation="leader-dies"]');
    await figure.getByText('Start again').click();
    await figure.locator('.picture:not([aria-busy])').waitFor();
    await figure.getByText('leader, term 1').waitFor();
    await figure.getByText('Pause').click();
    await figure.getByText('Cut off').first().waitFor();
    await figure.getByText('Kill', { exact: true }).first().click();
    await figure.getByText('One event').click();
    await figure.getByText('Restart', { exact: true }).waitFor();
    await figure.getByText('Back').click();
    await figure.getByText('Restart', { exact: true }).waitFor({ state: 'detached' });
    expect(complaints).toEqual([]);
  });

  test('the figure of the first page runs by itself, and stops with the same answer as its recording', async () => {
    const figure = '<figure data-simulation="leader-dies" data-span-ms="1000" data-starts-at-once>';
    writeFileSync(
      join(folder, 'first.html'),
      `<!doctype html><meta charset="utf-8"><title>First</title>${figure}<div class="picture"></div></figure>` +
        '<script src="live.js" data-assets="."></script>',
    );
    await page.goto(pathToFileURL(join(folder, 'first.html')).href);
    await page.getByText('Faster').click();
    await page.getByText('Continue').waitFor();
    const recording = readFileSync(join(PROJECT_ROOT, 'docs', 'figures', 'leader-dies.json'), 'utf8');
    await page.getByText(/The client got its answer[^"]*/.exec(recording)![0]).waitFor();
    expect(complaints).toEqual([]);
  });

  test('without the reference, a figure plays the recorded answers to its question', async () => {
    mkdirSync(join(folder, 'recordings'));
    const recording = readFileSync(join(PROJECT_ROOT, 'docs', 'figures', 'leader-dies.json'), 'utf8');
    writeFileSync(
      join(folder, 'recordings', 'leader-dies.js'),
      `globalThis.figureRecordings = { 'leader-dies': ${recording} };`,
    );
    await page.goto(pathToFileURL(join(folder, 'recorded.html')).href);
    const figure = page.locator('[data-simulation="leader-dies"]');
    await figure.getByText('Run it').press('Enter');
    await figure.getByText('leader, term 2').waitFor();
    expect(await figure.locator(':focus').textContent()).toBe('Pause');
    await figure.getByText('Faster').click();
    await figure.getByText('Faster').click();
    await figure.getByText('The end of the recording.').waitFor();
    await figure.getByText('Pause').click();
    // For readers without a mouse, the text of a message is shown below the picture.
    await figure.getByText(/^(store|client) \d (sends to|receives)/).waitFor();
    await figure.getByRole('button', { name: 'Kill two stores' }).click();
    await figure.getByText('Pause').waitFor();
    await figure.getByText('The end of the recording.').waitFor({ state: 'detached' });
    expect(await figure.getByText('Kill the leader').last().getAttribute('aria-pressed')).toBe('false');
    expect(complaints).toEqual([]);
  });
});
