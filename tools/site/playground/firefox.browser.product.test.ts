/**
 * Goal: the playground works in Firefox, whose errors and storage differ from those of Chromium.
 * Method: open it from disk. puppeteer drives the browser, because playwright needs a patched build of Firefox.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { type Browser, type Page, launch } from 'puppeteer-core';

import { needing } from '#harness/testing/missing-programs';

import { SOLUTION, writePlayground } from './testing/playground-site';

const executablePath = process.env['FIREFOX'] ?? '/usr/bin/firefox-esr';
const program = `${executablePath} (Debian: firefox-esr; or set FIREFOX to another path)`;

const PREFERENCES = {
  // This is the default of Firefox, which puppeteer changes. It gives each file a storage of its own.
  'security.fileuri.strict_origin_policy': true,
  // Without names, the browser's own services reach no host.
  'network.dns.disabled': true,
  'dom.maxHardwareConcurrency': 1,
};

needing(program, existsSync(executablePath)).describe('the playground in Firefox', () => {
  let home: string;
  let browser: Browser;
  let page: Page;

  const open = (path: string): Promise<unknown> => page.goto(pathToFileURL(join(home, path)).href);

  /** Tests the first task with this storage, and returns the text of the results. */
  async function grade(storage: string): Promise<string> {
    await open('playground.html');
    const key = 'typekv-playground/lab1/standalone-storage.ts';
    await page.evaluate(`localStorage.clear(); localStorage.setItem('${key}', ${JSON.stringify(storage)})`);
    await page.reload();
    await page.locator('button::-p-text(Test this task)').click();
    await page.waitForFunction(`/points/.test(document.querySelector('.status').textContent)`, { polling: 200 });
    return String(await page.evaluate(`document.querySelector('#outcome').innerText`));
  }

  function markedLine(): Promise<unknown> {
    return page.evaluate(`document.querySelector('#editor').shadowRoot.querySelector('.marked-line')?.textContent`);
  }

  beforeAll(async () => {
    home = await writePlayground();
    const noTimeouts = { timeout: 0, protocolTimeout: 0 };
    browser = await launch({ browser: 'firefox', executablePath, extraPrefsFirefox: PREFERENCES, ...noTimeouts });
    page = await browser.newPage();
    page.setDefaultTimeout(0);
  });
  afterAll(async () => {
    await browser.close();
    rmSync(home, { recursive: true, force: true });
  });

  test("an exception shows its message and the student's frames, and its line is marked", async () => {
    const mistake = "throw new Error('my ' + 'message');";
    const results = await grade(SOLUTION['standalone-storage.ts']!.replace(/async write\(.*\n/, `$&${mistake}\n`));
    expect(results).toMatch(/Error: my message\n\s+at write \(labs\/lab1\/standalone-storage\.ts:\d+/);
    expect(results).toMatch(/crash: exception\s+Error: my message/);
    expect(results).not.toContain('blob:');
    expect(await markedLine()).toContain(mistake);
  });

  test('a broken contract points to its function', async () => {
    const results = await grade(SOLUTION['standalone-storage.ts']!.replace(/await (this\.engine\.write)/, 'void $1'));
    expect(results).toMatch(/labs\/lab1\/standalone-storage\.ts:\d+/);
    expect(await markedLine()).toContain('write(');
  });

  test('correct code passes', async () => {
    expect(await grade(SOLUTION['standalone-storage.ts']!)).toMatch(/^(\d+) of \1 points/);
  });

  test('the chosen theme applies to the next page', async () => {
    writeFileSync(join(home, 'next.html'), '<!doctype html><script src="assets/look.js"></script>');
    await open('playground.html');
    await page.click('#theme');
    const chosen = await page.evaluate('document.documentElement.dataset.theme');
    await open('next.html');
    expect([chosen, await page.evaluate('document.documentElement.dataset.theme')]).toEqual(['dark', 'dark']);
  });
});
