/**
 * Goal: the status page shows what happens in a real cluster, and its buttons work.
 * Method: run the commands as a user types them. Then kill and pause stores from the page, in a headless Chromium.
 */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { type BrowserContext, chromium, type Page } from 'playwright-core';

import { CHROMIUM, describeInBrowser } from '#harness/report/testing/chromium';
import { freePorts } from '#server/supervisor/free-ports';
import { accessibilityProblems } from '#tools/site/playground/testing/page-checks';

import { runTypekv } from '../cli/testing/run-typekv';

/** Elections and starts of processes take long on a busy machine. */
const SLOW = { timeout: 60_000 };

describeInBrowser('the status page', () => {
  let directory: string;
  let browser: BrowserContext;
  let page: Page;
  let address: string;
  /** Collects errors and requests to other hosts. The list must stay empty. */
  const complaints: string[] = [];

  const cluster = async (...words: string[]): Promise<string> =>
    (await runTypekv('cluster', ...words, '--directory', directory)).stdout;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'typekv-page-'));
    await cluster('--detach', '--solution', 'reference', '--base-port', String(await freePorts(3)));
    address = (await cluster('open')).trim();
    browser = await chromium.launchPersistentContext(join(directory, 'profile'), CHROMIUM);
    page = await browser.newPage();
    page.on('pageerror', ({ message }) => complaints.push(message));
    page.on('request', (request) =>
      complaints.push(...(request.url().startsWith(new URL(address).origin) ? [] : [request.url()])),
    );
    page.on('console', (message) => complaints.push(message.text()));
    await page.goto(address);
  });

  afterAll(async () => {
    await browser?.close();
    await cluster('stop');
    rmSync(directory, { recursive: true, force: true });
  });

  const store = (id: number) => page.locator('.store', { hasText: `Store ${id}` });
  const press = (name: string) => page.getByRole('button', { name }).click(SLOW);

  test('the death of a leader, the election and the return of the store are visible without a reload', async () => {
    const leader = page.locator('#regions .cell.leader');
    await leader.waitFor(SLOW);
    const id = Number(/leader store (\d+)/.exec((await page.locator('.region').getAttribute('title'))!)![1]);
    await press(`Kill store ${id}`);
    await store(id).getByText('down').waitFor(SLOW);
    await page.locator(`.region:not([title*="store ${id}"]):not([title*="no leader"])`).waitFor(SLOW);
    await page.locator('#activities').getByText(`Store ${id} was killed.`).waitFor(SLOW);
    expect(await accessibilityProblems(page)).toEqual([]);
    await press(`Restart store ${id}`);
    await store(id).getByText('up').waitFor(SLOW);
    await page.locator('#activities').getByText(`Store ${id} was restarted.`).waitFor(SLOW);
  });

  test('a paused store does not answer until it is resumed', async () => {
    await press('Pause store 2');
    await store(2).getByText('does not answer').waitFor(SLOW);
    await press('Resume store 2');
    await store(2).getByText('up').waitFor(SLOW);
  });

  test('a button makes load until it is stopped, and the page fits a projector of 720 lines', async () => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await press('Start load');
    await page.getByText(/^Requests: [1-9][\d,]* answered/).waitFor(SLOW);
    expect(await page.locator('.region .key').allTextContents()).toEqual(['first', 'last']);
    expect(await page.evaluate('document.documentElement.scrollHeight')).toBe(720);
    await press('Stop load');
    await page.getByRole('button', { name: 'Start load' }).waitFor(SLOW);
  });

  test('the token is not in the address bar, and only this user can read the files that have it', async () => {
    expect(page.url()).toBe(new URL('/', address).href);
    await page.reload();
    await page.locator('.region').waitFor(SLOW);
    for (const file of ['output.txt', 'control.json']) expect(statSync(join(directory, file)).mode & 0o777).toBe(0o600);
    expect(complaints).toEqual([]);
  });

  test('the metrics of all stores need no token', async () => {
    const response = await fetch(new URL('/metrics', address));
    expect(response.headers.get('content-type')).toContain('version=0.0.4');
    const text = await response.text();
    for (const id of [1, 2, 3]) expect(text).toContain(`typekv_store_up{store="${id}"} 1\n`);
  });

  test('a cluster with a paused store can be stopped', async () => {
    await press('Pause store 3');
    await store(3).getByText('does not answer').waitFor(SLOW);
    expect(await cluster('stop')).toContain('Stopped.');
  });
});
