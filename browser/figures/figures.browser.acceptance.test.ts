/**
 * Goal: a figure in a page is a running system that the reader can change.
 * Method: open the page from disk in a headless Chromium.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { type BrowserContext, type Locator, type Page, chromium } from 'playwright-core';

import { PROJECT_ROOT } from '#grader/root';
import { CHROMIUM, describeInBrowser } from '#harness/report/testing/chromium';

import { bundle } from '../build/bundle';

import { SCENES } from './scenes/all';

/** A run has a random seed, so its first election may fail. */
const LEADER = /leader, term \d/;

/**
 * Presses a button with the keyboard, once it is available. A mouse can miss it, because a growing picture moves the
 * buttons down.
 */
function press(figure: Locator, label: string): Promise<void> {
  return figure.getByRole('button', { name: label, exact: true, disabled: false }).first().press('Enter');
}

/**
 * Watches for an element that may be drawn only for a moment, which polling can miss.
 * @returns a function that waits until the element has been drawn
 */
async function watchFor(figure: Locator, selector: string): Promise<() => Promise<void>> {
  await figure.evaluate((element, watched) => {
    new MutationObserver(() => {
      if (element.querySelector(watched) !== null) element.dataset['hasDrawn'] = watched;
    }).observe(element, { childList: true, subtree: true });
  }, selector);
  return () => figure.and(figure.page().locator(`[data-has-drawn="${selector}"]`)).waitFor();
}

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

  /** Reloads the page, which ends all runs, and starts one figure. */
  async function startAlone(name: string): Promise<Locator> {
    await page.reload();
    const figure = page.locator(`[data-simulation="${name}"]`);
    await press(figure, '▶ Run it');
    return figure;
  }

  test.each(SCENES)('$name runs', async ({ name, recordings }) => {
    const figure = page.locator(`[data-simulation="${name}"]`);
    // In some scenes, the messages end and then scroll out of the picture.
    const untilMessage = await watchFor(figure, 'svg .message');
    try {
      await press(figure, '▶ Run it');
      await press(figure, 'Faster');
      await press(figure, 'Faster');
      await figure.locator('svg .outcome').waitFor({ state: 'attached' });
      // Some scenes send no message until the reader presses a button.
      const first = recordings[0].presses[0]?.button;
      if (first !== undefined) await figure.locator(`[data-id="${first}"]:not([aria-disabled])`).press('Enter');
      await untilMessage();
      expect(await figure.locator('.controls').textContent()).not.toMatch(/Error|The end/);
    } finally {
      // Remove the figure from view, which pauses it.
      await figure.evaluate((element) => element.setAttribute('hidden', ''));
    }
    expect(complaints).toEqual([]);
  });

  test('a reader kills the leader, and another store takes over', async () => {
    const figure = await startAlone('leader-dies');
    await press(figure, 'Faster');
    await figure.getByText(LEADER).first().waitFor();
    await press(figure, 'Kill the leader');
    await figure.getByText('Restart', { exact: true }).waitFor();
    // The figure pauses by itself when the client has its answer.
    await figure.getByText('Continue').waitFor();
    await figure.getByText(/was killed, and store \d leads now\. The client got its answer/).waitFor();
    expect(complaints).toEqual([]);
  });

  test('a reader goes back to the time before a crash, and continues with one event', async () => {
    const figure = page.locator('[data-simulation="leader-dies"]');
    await press(figure, 'Start again');
    await figure.locator('.picture:not([aria-busy])').waitFor();
    await figure.getByText(LEADER).first().waitFor();
    await press(figure, 'Pause');
    await press(figure, 'Kill');
    await figure.getByText('Restart', { exact: true }).waitFor();
    await figure.getByText('Kill: store 1').waitFor();
    await press(figure, 'Back');
    await figure.getByText('Restart', { exact: true }).waitFor({ state: 'detached' });
    await figure.getByText('Kill: store 1').waitFor({ state: 'detached' });
    const picture = await figure.locator('.picture').elementHandle();
    const before = await picture.innerHTML();
    await press(figure, 'One event');
    await page.waitForFunction(([element, markup]) => element.innerHTML !== markup, [picture, before] as const);
    expect(complaints).toEqual([]);
  });

  test('a click counts even if the buttons change while the mouse button is down', async () => {
    const figure = await startAlone('leader-dies');
    // Keep the buttons under the mouse while the picture grows.
    await page.addStyleTag({ content: '.live .controls { position: fixed; top: 0 }' });
    await press(figure, 'Pause');
    await figure.getByText('Continue').hover();
    await page.mouse.down();
    await press(figure, 'Cut off');
    await figure.getByText('Connect', { exact: true }).waitFor();
    await page.mouse.up();
    await figure.getByText('Pause').waitFor();
    expect(complaints).toEqual([]);
  });

  test('a paused figure stops sending frames', async () => {
    const [worker, figure] = await Promise.all([page.waitForEvent('worker'), startAlone('leader-dies')]);
    await press(figure, 'Pause');
    // Wait for a time without frames. A running figure sends 30 per second.
    await worker.evaluate(`new Promise((resolve) => {
      const post = postMessage;
      let silence = setTimeout(resolve, 300);
      postMessage = (frame) => {
        post(frame);
        clearTimeout(silence);
        silence = setTimeout(resolve, 300);
      };
    })`);
  });

  test('the figure of the first page runs by itself, and stops with the same answer as its recording', async () => {
    const figure = '<figure data-simulation="leader-dies" data-span-ms="1000" data-starts-at-once>';
    writeFileSync(
      join(folder, 'first.html'),
      `<!doctype html><meta charset="utf-8"><title>First</title>${figure}<div class="picture"></div></figure>` +
        '<script src="live.js" data-assets="."></script>',
    );
    await page.goto(pathToFileURL(join(folder, 'first.html')).href);
    await press(page.locator('figure'), 'Faster');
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
    await press(figure, 'Faster');
    await press(figure, 'Faster');
    await figure.getByText('The end of the recording.').waitFor();
    await press(figure, 'Pause');
    // For readers without a mouse, the text of a message is shown below the picture.
    await figure.getByText(/^(store|client) \d (sends to|receives)/).waitFor();
    // Press and read in one step, because this recording soon ends, too.
    const controls = await figure.getByRole('button', { name: 'Kill two stores' }).evaluate((button: HTMLElement) => {
      const all = button.closest('.controls')!;
      button.click();
      return all.textContent;
    });
    expect(controls).not.toContain('The end of the recording.');
    await figure.getByText('Pause').waitFor();
    expect(await figure.getByText('Kill the leader').last().getAttribute('aria-pressed')).toBe('false');
    expect(complaints).toEqual([]);
  });
});
