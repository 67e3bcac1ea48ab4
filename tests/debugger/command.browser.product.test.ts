/**
 * Goal: the page that `typekv debug` writes tells the truth about its run, and the manual's steps work as written.
 * Method: run the command on solutions with one mistake, and use its page with mouse and keyboard.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import * as fc from 'fast-check';
import type { Page } from 'playwright-core';

import type { ReplayFile } from '#grader/run/plan/replay-file';
import { type Replacement, withReplacements } from '#grader/run/testing/broken-solution';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { runTypekv } from '#tests/cli/testing/run-typekv';

const GRANTS = 'const grants = isFree && isUpToDate(state.log, message.index, message.logTerm);';
const VOTE: Replacement = ['lab2a/election.ts', GRANTS, "const grants = isFree;\n  console.log('<b>asked</b>');"];
const LOOP: Replacement = ['lab2a/election.ts', GRANTS, `while (state.term > 0) {}\n  ${GRANTS}`];
const NO_SYNC: Replacement = ['lab1/standalone-storage.ts', 'sync: true', 'sync: false'];
const GET: Replacement = ['lab4b/get.ts', 'startTimestamp <= version', 'startTimestamp === version'];
const CONFLICT: Replacement = ['lab4b/prewrite.ts', 'newest.commitTimestamp <', 'newest.startTimestamp <'];
const PREVIOUS_TERM: Replacement = ['lab2a/log.ts', 'previousIndex) !== previousTerm', 'previousIndex) === undefined'];

describeInBrowser('the page of typekv debug', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-debug-'));
  const discards: (() => void)[] = [];
  const complaints: string[] = [];
  let page: Page;

  function solutionWith(mistake: Replacement): string {
    const solution = withReplacements([mistake]);
    discards.push(solution.discard);
    return solution.folder;
  }

  /** Runs the command, and opens its page. */
  async function debug(solution: string, ...words: string[]): Promise<void> {
    const file = join(folder, 'debugger.html');
    const { status, stderr } = await runTypekv('debug', ...words, '--solution', solution, '--output', file);
    expect([status, stderr]).toEqual([0, expect.any(String)]);
    await page.goto(pathToFileURL(file).href);
    await settled();
  }

  /** Waits until the page has carried out all moves. */
  const settled = (): Promise<void> => page.locator('main[aria-busy="false"]').waitFor({ state: 'attached' });

  async function click(name: string | RegExp, inside = 'body'): Promise<void> {
    const exact = typeof name === 'string' ? new RegExp(`^\\W*${name}( \\S)?\\W*$`) : name;
    await page.locator(inside).getByRole('button', { name: exact }).click();
    await settled();
  }

  async function press(key: string): Promise<void> {
    await page.keyboard.press(key);
    await settled();
  }

  async function save(button: string): Promise<string> {
    const [download] = await Promise.all([page.waitForEvent('download'), click(button)]);
    return readFileSync(await download.path(), 'utf8');
  }

  const box = (name: string): Promise<string> => page.locator('#stage .story-actor', { hasText: name }).innerText();
  const names = (): Promise<string[]> => page.locator('#stage .actor').allTextContents();
  const hasFocus = (): Promise<boolean> =>
    page.evaluate('document.activeElement.checkVisibility() && document.activeElement !== document.body');

  beforeEach(async () => {
    page = await openPrivateTab({ viewport: { width: 1280, height: 800 } });
    page.on('pageerror', (error) => complaints.push(error.message));
  });

  afterEach(async () => {
    await page.close();
    if (complaints.length > 0) throw new Error(complaints.splice(0).join('\n'));
  });

  afterAll(() => {
    for (const discard of discards) discard();
    rmSync(folder, { recursive: true, force: true });
  });

  test.each([
    ['lab1/acknowledged-survives-crash', NO_SYNC],
    ['lab4b/transfers', GET],
    ['lab2ab/simulated-replication', VOTE],
  ])('%s has the story, the line and the printed lines of its report', async (id, mistake) => {
    const [part, name] = id.split('/') as [string, string];
    const solution = solutionWith(mistake);
    const reports = mkdtempSync(join(folder, 'reports-'));
    const { stdout } = await runTypekv('grade', part, '--test', name, '--solution', solution, '--report', reports);
    const told = async (): Promise<string[]> => {
      const story = page.locator('.story').first();
      const texts = await story.locator('.story-caption p, .story-clue').allTextContents();
      // The two pages have the solution in different folders.
      return texts.map((text) => text.replaceAll(/[\w./-]*\/(?=lab\w+\/)/g, ''));
    };
    await page.goto(pathToFileURL(/\S+\.html/.exec(stdout)![0]).href);
    const ofReport = await told();
    await debug(solution, part, '--test', name);
    expect(ofReport).toContainEqual(expect.stringMatching(/\.ts:\d+/));
    expect(await told()).toEqual(ofReport);
  });

  test('after a grade, it has the run of a report that is not shrunk, and says so', async () => {
    const solution = solutionWith(PREVIOUS_TERM);
    const reports = mkdtempSync(join(folder, 'reports-'));
    await runTypekv('grade', 'lab2ab', '--solution', solution, '--report', reports, '--no-type-check');
    await debug(solution, 'lab2ab');
    const steps = (): Promise<string[]> => page.locator('.story').first().locator('.story-caption p').allTextContents();
    const [ofDebugger, origin] = [await steps(), await page.innerText('#origin')];
    expect(origin).toMatch(/^The last failure that you saw was that of lab2ab\/figure-8\..* It is not shrunk/);
    await page.goto(pathToFileURL(join(reports, /\S+\.html/.exec(origin)![0])).href);
    expect(ofDebugger).toEqual(await steps());

    rmSync(reports, { recursive: true });
    await debug(solution, 'lab2ab', '--test', 'simulated-replication');
    expect(await page.innerText('#origin')).toMatch(/^This is a newly shrunk run of seed \d+/);
  });

  test('the story of a lost transfer has its steps, and the box of the store begins with its key', async () => {
    await debug(solutionWith(CONFLICT), 'lab4b', '--test', 'transfers');
    const story = await page.innerText('#story');
    const account = /Expected that (\w+) has/.exec(story)![1]!;
    expect(story).toMatch(new RegExp(`get "${account}" at (\\d+)[^]*prewrite of transaction \\1,`));
    expect(story).toContain(`versions of ${account}`);
    await click('Open the run');
    expect(await page.locator('#stage .story-versions .story-cell:visible').first().innerText()).toContain(account);
  });

  test('without --test it opens a failing simulation, and a scripted test shows only its failing case', async () => {
    const solution = solutionWith(VOTE);
    await debug(solution, 'lab2ab');
    expect(await page.textContent('#test')).toMatch(/^lab2ab\/simulated-/);
    expect(await page.innerText('#story')).toMatch(/Printed\s+node \d: <b>asked<\/b>/);

    await debug(solution, 'lab2ab', '--test', 'figure-8');
    await click('Open the run');
    expect(await hasFocus()).toBe(true);
    expect(await names()).toEqual(['node 1', 'node 2', 'node 3', 'node 4', 'node 5']);
    await click('Back');
    await click('node 1');
    await press('c');
    expect(await page.innerText('#choice')).toMatch(/^node 1 is running\s+Run until it acts u\s+This test is a script/);
  });

  test('an endless loop ends the run, with its line', async () => {
    await debug(solutionWith(LOOP), 'lab2ac', '--stores', '3');
    const source = readFileSync(join(PROJECT_ROOT, 'reference', LOOP[0]), 'utf8').split('\n');
    const line = source.findIndex((text) => text.includes(GRANTS)) + 1;
    expect(await page.textContent('#why-line')).toContain(`the loop that begins at labs/lab2a/election.ts:${line},`);
    await click('Open the run');
    await press('Home');
    expect(await names()).toEqual(['node 1', 'node 2', 'node 3']);
  });

  test("the manual's figure 8 works as it is written", async () => {
    const manual = readFileSync(join(PROJECT_ROOT, 'docs', 'debugging.md'), 'utf8');
    const example = manual.split('### Example: figure 8')[1]!.split('\n## ')[0]!;
    await debug('reference', .../npx typekv debug (.*)/.exec(example)![1]!.split(' '));
    expect(await box('node 5')).toMatch(/leader.*term 1/s);

    const entries: string[][] = [];
    for (const step of example.split(/^\d\. \*\*.*?\*\*/m).slice(1)) {
      const mentions = step
        .replaceAll(/\s+/g, ' ')
        .matchAll(/\*\*(.*?)\*\*( six times)?|`(propose.*?)`|message to (node \d)/g);
      for (const [, button, isRepeated, request, receiver] of mentions) {
        if (request !== undefined) await click(new RegExp(`^client.*${request}`), '#pending');
        else if (receiver !== undefined) await click(new RegExp(`^Other choices: node 5 → ${receiver}`));
        else for (let i = 0; i < (isRepeated ? 6 : 1); i++) await click(button!.replace(/^until /, ''));
      }
      const logs = await page.locator('#stage .story-actor:has(.actor)').allInnerTexts();
      entries.push(logs.map((log) => /\b2@\d/.exec(log)?.[0] ?? '-'));
    }
    expect(entries.map((row) => row.join(' '))).toEqual([
      '- - 2@1 - 2@1',
      '2@2 - 2@1 - 2@1',
      '2@2 2@1 2@1 2@1 2@1',
      '2@2 2@1 2@2 2@1 2@1',
    ]);
    expect(await box('node 5')).toContain('cut off');
  });

  test('the walkthrough of lab2ac works as it is written', async () => {
    const lesson = readFileSync(join(PROJECT_ROOT, 'docs', 'lab2ac.md'), 'utf8').split('## Play with your Raft')[1]!;
    const follow = async (...buttons: string[]): Promise<void> => {
      for (const button of buttons) {
        expect(lesson).toContain(`**${button}**`);
        await click(button);
      }
    };
    await debug('reference', .../npx typekv debug (.*)/.exec(lesson)![1]!.split(' '));
    await follow('a leader', 'an answer');
    expect(await box('node 2')).toMatch(/leader.*term 1.*2@1.*"1\.1"/s);
    await follow('node 2', 'Cut off', 'a leader', 'an answer', 'an answer');
    expect(await box('node 2')).toMatch(/leader.*term 1.*3@1\s+"1\.2"/s);
    expect(await box('node 3')).toMatch(/leader.*term 2.*3@2\s+"1\.3"/s);
    await follow('Heal everything', 'an answer');
    expect(await box('node 2')).toMatch(/follower.*term 2.*2@2.*3@2/s);
    while (!(await box('node 2')).includes('2@1')) await press('Backspace');
    await follow('Next');
    expect(await box('node 2')).toContain('2@2');
  });

  test("the manual's four steps lead from a failure to a saved run and a saved test", async () => {
    const solution = solutionWith(NO_SYNC);
    await debug(solution, 'lab1');
    await click('Open the run');
    await press('Backspace');
    await press('[');
    const position = Number(await page.inputValue('#step'));
    await press('Enter');
    expect(Number(await page.inputValue('#step'))).toBe(position + 1);
    await click('store 1');
    await click('Crash, lose unsynced writes');
    await click('the end');
    expect(await save('Save this run')).toContain('"do": "crash"');
    await press('4');
    await click(/^The run as it was/);
    expect(await hasFocus()).toBe(true);
    expect(await save('Save as a test')).toContain('It violated: durability.');
  });

  test('a search can be stopped, its result stays, and a reload keeps the branches', async () => {
    await debug('reference', 'lab2b', '--stores', '3');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.locator('#searched', { hasText: /\d+ runs? …/ }).waitFor();
    await click('Stop');
    const result = await page.textContent('#searched');
    expect(result).toMatch(/^Search from [\d.]+ ms: no violation in \d+ runs?/);
    await click('Next');
    expect(await page.textContent('#searched')).toBe(result);

    await click('store 2');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('button', { name: 'Stop' }).waitFor();
    await click('Cut off');
    expect(await page.innerText('.happened')).toBe('You have decided: store 2 is cut off from the others.');

    await page.reload();
    await page.locator('#stage .story-actor', { hasText: 'cut off' }).waitFor();
    expect(await box('store 2')).toContain('cut off');
  });

  test('the browser asks before the user leaves a branch, unless it is saved', async () => {
    let questions = 0;
    page.on('dialog', (dialog) => {
      questions++;
      void dialog.accept();
    });
    await debug('reference', 'lab2ac', '--stores', '3');
    const questionsAfter = async (...buttons: string[]): Promise<number> => {
      for (const button of buttons) await click(button);
      await page.reload();
      await settled();
      return questions;
    };
    expect(await questionsAfter('Next')).toBe(0);
    expect(await questionsAfter('node 2', 'Cut off', 'Save this run')).toBe(0);
    expect(await questionsAfter()).toBe(0);
    expect(await questionsAfter('node 1', 'Cut off')).toBe(1);
  });

  test('the focus stays on the page when a move removes the button that has it', async () => {
    await debug('reference', 'lab2ac', '--stores', '3');
    await click('node 2');
    await click('Pause', '#choice');
    const afterPause = await hasFocus();
    await page.locator('#choice').getByRole('button', { name: 'Resume' }).focus();
    await press('Backspace');
    expect({ afterPause, afterBack: await hasFocus() }).toEqual({ afterPause: true, afterBack: true });
  });

  test('the controls work only once the run is there', async () => {
    await debug('reference', 'lab2ac', '--stores', '3');
    const canFocusNext = "document.getElementById('next').focus(), document.activeElement.id === 'next'";
    expect(await page.evaluate(canFocusNext)).toBe(true);
    await page.addInitScript('Worker.prototype.postMessage = () => {}');
    await page.reload();
    expect(await page.evaluate(canFocusNext)).toBe(false);
  });

  test('an exception has the column of the source', async () => {
    await debug(
      solutionWith([LOOP[0], GRANTS, `for (const id of [1]) throw new Error('no' + id + state.term);\n  ${GRANTS}`]),
      'lab2ac',
      '--stores',
      '3',
    );
    expect(await page.textContent('#why-all')).toMatch(/labs\/lab2a\/election\.ts:\d+:31\b/);
  });

  test('in random moves, a key hits what has the focus, and the saved run is the one on screen', async () => {
    await debug('reference', 'lab2ac', '--stores', '3', '--clients', '1');
    const keys = 'Tab Tab Shift+Tab ArrowDown ArrowLeft ArrowRight Backspace n n x x d l c r p i h e u t'.split(' ');
    const moves = fc.noBias(fc.oneof({ arbitrary: fc.constantFrom(...keys), weight: 3 }, fc.nat()));
    let dropped = 0;
    for (const move of await fc.sample(moves, { seed: 1, numRuns: 150 })) {
      const buttons = page.locator(':is(#choice, #picture, #pending) button:visible:enabled:not([aria-disabled=true])');
      if (typeof move === 'number') await buttons.nth(move % (await buttons.count())).focus();
      // The last message is mostly not the selected one.
      const message = page.locator('.happen[data-pending^="store"][data-pending*="→ store"]').last();
      for (let i = 0; move === 'x' && i < 30 && (await message.count()) === 0; i++) await press('n');
      const isDropped = move === 'x' && (await message.count()) > 0;
      const route = isDropped ? (await message.getAttribute('data-pending'))!.replaceAll('store', 'node') : undefined;
      if (isDropped) await message.focus();
      await press(typeof move === 'number' ? 'Enter' : move);
      if (route === undefined) continue;
      expect(await page.innerText('.happened')).toMatch(new RegExp(`^You have decided: ${route}, .*, is lost\\.`));
      expect(await hasFocus()).toBe(true);
      dropped++;
    }
    expect(dropped).toBeGreaterThan(0);

    await press('4');
    const listed = await page.locator('#steps-panel .marks').last().locator('span:nth-child(2)').allTextContents();
    const { variation } = JSON.parse(await save('Save this run')) as ReplayFile;
    expect(variation.decisions!.map((decision) => decision.do)).toEqual(listed);
    expect([listed.length > 5, await page.textContent('#verdict')]).toEqual([true, expect.stringMatching(/open|ok/)]);
  });
});
