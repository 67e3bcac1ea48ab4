/**
 * Goal: the debugger shows the line of code that never ends, and accuses no other code, however slow the machine is.
 * Method: add a statement to a correct solution, and open its run with a clock that jumps whenever it is read.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { debuggerPrograms } from '#browser/build/debugger-programs';
import { renderDebugger } from '#cli/debug/html/page';
import { below, givenSources, sourcesIn } from '#cli/debug/solution-files';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';

const FOLDER = '/typekv/labs/lab2a';
const JUMPING_CLOCK = "'use strict'; { let nowMs = 0; performance.now = () => (nowMs += 3000); }";
const HELPERS = `
function sum(count: number): number { let all = 0; for (let i = 0; i < count; i++) all += i; return all; }
function attempt(): never { throw 'again'; }`;

describeInBrowser('the debugger, on a very slow machine', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-loops-'));
  const files = sourcesIn(join(PROJECT_ROOT, 'reference', 'lab2a'));
  const lines = files['election.ts']!.split('\n');
  const at = lines.findIndex((line) => line.includes('state.vote === 0 || state.vote === message.from'));
  const place = `labs/lab2a/election.ts:${at + 1}`;
  let tab: Page;

  async function load(statement: string): Promise<Page> {
    const election = lines.toSpliced(at, 0, statement).join('\n') + HELPERS;
    const own = below(FOLDER, { ...files, 'election.ts': election });
    const all = { ...below('/typekv', givenSources(PROJECT_ROOT)), ...own };
    const run = {
      testId: 'lab2aa/simulated-elections',
      seed: 1,
      variation: {},
      folders: { lab2a: FOLDER },
      files: all,
    };
    const programs = await debuggerPrograms();
    const file = join(folder, 'debugger.html');
    writeFileSync(file, renderDebugger({ run, ...programs, worker: JUMPING_CLOCK + programs.worker }));
    const page = (tab = await openPrivateTab());
    await page.clock.install();
    await page.goto(pathToFileURL(file).href);
    return page;
  }

  async function openWith(statement: string): Promise<Page> {
    const page = await load(statement);
    await page.locator('main[aria-busy="false"]').waitFor({ state: 'attached' });
    return page;
  }

  afterEach(() => tab.close());
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('a long loop that ends is no failure', async () => {
    const page = await openWith('sum(100_000);');
    expect(await page.textContent('#why-line')).toBe('The test passes.');
  });

  test('a built-in function that hangs is stopped after 100 s, and is not called a loop', async () => {
    const page = await load(`/^(a+)+$/.test('a'.repeat(100) + 'b');`);
    await page.locator('#place', { hasText: 'repeating the run' }).waitFor();
    while (await page.isHidden('#status')) {
      await page.waitForTimeout(1_000);
      await page.clock.runFor(20_000);
    }
    expect(await page.textContent('#title')).toBe('The run cannot be shown');
    expect(await page.textContent('#place')).toBe('');
    expect(await page.textContent('#status')).toMatch(/has not responded for 100 s.*regular expression/);
    expect(await page.textContent('#status')).not.toContain('loop');
  });

  test.each([
    ['the loop that begins at', 'while (true) {}'],
    ['the loop that begins at', 'for (const all = []; ; ) all.push({ to: message.from, entries: [] });'],
    ['the loop that begins at', 'for (;;) try { attempt(); } catch {}'],
    ['the loop that begins at', 'void (async () => { for (;;) await null; })();'],
    ['It was at', 'const again = async (): Promise<void> => { await null; return again(); }; void again();'],
  ])('the run ends with "%s" its line: %s', async (words, statement) => {
    const page = await openWith(statement);
    expect(await page.textContent('#why-line')).toContain(`${words} ${place},`);
    await page.getByRole('button', { name: 'Open the run' }).click();
    await page.getByText('The run ends here: crash, spinning.', { exact: true }).waitFor();
  });
});
