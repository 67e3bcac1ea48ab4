/**
 * Goal: the status page shows what happens in a real cluster, and its buttons work.
 * Method: run the commands as a user types them. Then follow the manual's walkthrough in a headless Chromium.
 */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { BrowserContext, Page } from 'playwright-core';

import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser, launchWithProfile } from '#harness/report/testing/chromium';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { freePorts } from '#server/supervisor/free-ports';
import { accessibilityProblems } from '#tools/site/playground/testing/page-checks';

import { runTypekv } from '../cli/testing/run-typekv';

/** The buttons that a section of the manual tells its reader to press, in their order. */
function buttonsOf(file: string, heading: string): string[] {
  const section = readFileSync(join(PROJECT_ROOT, 'docs', file), 'utf8')
    .split(`# ${heading}\n`)[1]!
    .split('\n#')[0]!;
  return Array.from(section.matchAll(/(?:click|press)\s+\*\*(.+?)\*\*/gi), ([, label]) => label!);
}

describeInBrowser('the status page', () => {
  let directory: string;
  let browser: BrowserContext;
  let page: Page;
  let address: string;
  let port: number;
  /** Collects errors and requests to other hosts. The list must stay empty. */
  const complaints: string[] = [];

  const cluster = async (...words: string[]): Promise<string> =>
    (await runTypekv('cluster', ...words, '--directory', directory)).stdout;

  async function start(): Promise<void> {
    await cluster('--detach', '--solution', 'reference', '--base-port', `${port}`, '--status-port', `${port + 3}`);
    address = (await cluster('open')).trim();
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'typekv-page-'));
    port = await freePorts(4);
    await start();
    browser = await launchWithProfile();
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
  const press = (name: string) => page.getByRole('button', { name }).click();

  const untilState = (id: number, state: string) => store(id).getByText(state, { exact: true }).waitFor();
  const untilHealth = (start: string) => page.locator('#health', { hasText: new RegExp(`^${start}`) }).waitFor();
  const kv = async (...words: string[]) => (await runTypekv('kv', ...words, '--directory', directory)).stdout;

  test("lab2b's walkthrough works with its words for the buttons", async () => {
    const [startLoad, kill, restart, ...others] = buttonsOf('lab2b.md', 'Run your own cluster');
    expect(others).toEqual([]);
    const pressOn = (id: number, label: string) => store(id).getByText(label, { exact: true }).click();
    expect(await kv('put', 'seat', 'Alice')).toBe('OK\n');
    await untilHealth('Healthy');
    const id = Number(/leader store (\d+)/.exec((await page.locator('.region').getAttribute('title'))!)![1]);
    await press(startLoad!);
    await page.locator('#rate', { hasText: /^[1-9]/ }).waitFor();

    await pressOn(id, kill!);
    await untilState(id, 'down');
    await untilHealth(`Degraded: store ${id} is`);
    await page.locator('#activities').getByText(`Store ${id} was killed.`).waitFor();
    await page.locator('#rate', { hasText: /^[1-9]/ }).waitFor();
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(await kv('get', 'seat')).toBe('Alice\n');

    await pressOn(id, restart!);
    await untilHealth('Healthy');
    await page.locator('#activities').getByText(`Store ${id} was restarted.`).waitFor();

    for (const each of [1, 2]) await pressOn(each, kill!);
    await untilHealth('Unavailable');
    await page.locator('#rate', { hasText: /^0 now/ }).waitFor();
    await pressOn(1, restart!);
    await page.locator('#rate', { hasText: /^[1-9]/ }).waitFor();
  });

  test('if all stores are down, the page and the command say so, and the advice starts them', async () => {
    await press('Stop load');
    for (const id of [1, 3]) await press(`Kill store ${id}`);
    await untilHealth('All stores are down');
    expect(await page.locator('#health').getAttribute('class')).toBe('bad');
    expect(await page.locator('#region').textContent()).toContain('The regions are unknown');
    expect(await cluster('status')).toContain('All stores are down');
    const advice = (await page.locator('#warnings').textContent())!;
    for (const [, words] of advice.matchAll(/npx typekv (cluster restart-store .*)/g))
      expect(await runTypekv(...words!.split(' '))).toMatchObject({ status: 0 });
    await untilHealth('Healthy');
  });

  test('a paused store does not answer until it is resumed, and the button keeps the focus', async () => {
    await press('Pause store 2');
    await untilState(2, 'does not answer');
    expect(await page.evaluate('document.activeElement.ariaLabel')).toBe('Resume store 2');
    expect(await cluster('status')).toContain('store 2 is paused. Resume it on the status page.');
    await press('Resume store 2');
    await untilState(2, 'up');
    expect(await cluster('status')).not.toContain('paused');

    await press('Pause store 2');
    await untilState(2, 'does not answer');
    const { stores } = JSON.parse(await cluster('status', '--json')) as ClusterStatus;
    process.kill(stores[1]!.process!, 'SIGCONT');
    await untilState(2, 'up');
    expect(await cluster('status')).not.toContain('paused');
  });

  test("the chart's marks cross none of its labels", async () => {
    const chart = (await page.locator('#rates svg:has(.mark)').boundingBox())!;
    const labels = await Promise.all(
      (await page.locator('#rates p:visible').all()).map((label) => label.boundingBox()),
    );
    const isOutside = labels.map(
      (label) => label!.y + label!.height <= chart.y + 1 || label!.y >= chart.y + chart.height - 1,
    );
    expect(isOutside).toEqual([true, true, true, true]);
  });

  test('a button makes load until it is stopped, and the page fits a projector of 720 lines', async () => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await press(buttonsOf('cluster.md', 'The status page')[0]!);
    await page.getByText(/^Requests: [1-9][\d,]* answered/).waitFor();
    expect(await page.locator('.region .key').allTextContents()).toEqual(['first', 'last']);
    expect(await page.evaluate('document.documentElement.scrollHeight')).toBe(720);
    await press('Stop load');
    await page.getByRole('button', { name: 'Start load' }).waitFor();
  });

  test('the token is not in the address bar, and only this user can read the files that have it', async () => {
    expect(page.url()).toBe(new URL('/', address).href);
    await page.reload();
    await page.locator('.region').waitFor();
    for (const file of ['output.txt', 'control.json']) expect(statSync(join(directory, file)).mode & 0o777).toBe(0o600);
    expect(complaints).toEqual([]);
  });

  test('the metrics of all stores need no token', async () => {
    const response = await fetch(new URL('/metrics', address));
    expect(response.headers.get('content-type')).toContain('version=0.0.4');
    const text = await response.text();
    for (const id of [1, 2, 3]) expect(text).toContain(`typekv_store_up{store="${id}"} 1\n`);
  });

  test('a hidden page marks its values as old, because the cluster may stop before it is seen again', async () => {
    // A headless browser hides no tab.
    const setHidden = (value: boolean) =>
      page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${value}, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));`);
    await setHidden(true);
    const shown = [await page.locator('.badge.state').allTextContents(), await page.locator('#outdated').isVisible()];
    await setHidden(false);
    expect(shown).toEqual([['unknown', 'unknown', 'unknown'], true]);
    await untilHealth('Healthy');
  });

  test('a cluster with a paused store can be stopped', async () => {
    await press('Pause store 3');
    await store(3).getByText('does not answer').waitFor();
    expect(await cluster('stop')).toContain('Stopped.');
  });

  test('the page of a stopped cluster marks its values as old, and offers no button and no advice', async () => {
    await untilHealth('The cluster is stopped');
    expect(await page.locator('.badge.state').allTextContents()).toEqual(['unknown', 'unknown', 'unknown']);
    expect(await page.locator('#outdated').isVisible()).toBe(true);
    expect(await page.locator('#warnings').isVisible()).toBe(false);
    expect(await page.locator(':is(#load, .store button):not([aria-disabled=true])').count()).toBe(0);
    expect(await page.locator('#health').textContent()).toContain(`cluster open --directory ${directory}`);
    expect((await runTypekv('cluster', 'status', '--directory', directory)).stderr).toMatch(/it\sis\sstopped/);
  });

  test('after a restart on the same port, the new address works in the old tab', async () => {
    await start();
    await untilHealth('This address is incomplete, or from an earlier start');
    await page.evaluate(`location.href = '${address}'`);
    await untilHealth('Healthy');
    expect(await page.locator('#outdated').isVisible()).toBe(false);
  });
});
