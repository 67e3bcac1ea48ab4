/**
 * Goal: a student can go from the story of a failing run to the event at which it went wrong, choose a different event
 * there, and save the run. Method: open the debugger's page from disk in a browser, with real runs.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { debuggerPrograms } from '#browser/build/debugger-programs';
import { renderDebugger } from '#cli/debug/html/page';
import type { DebuggedRun } from '#cli/debug/messages';
import { below, givenSources, sourcesIn } from '#cli/debug/solution-files';
import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';

const FOLDER = '/typekv/labs/lab2a';

/**
 * A run of a solution in which a voter does not check whether it has already voted. It also tests that the page never
 * interprets a student's text as HTML.
 */
function mistakenElections(): DebuggedRun {
  const files = sourcesIn(join(PROJECT_ROOT, 'reference', 'lab2a'));
  const mistaken = files['election.ts']!.replace(
    'state.vote === 0 || state.vote === message.from',
    'true /* </script><b>true</b> */',
  );
  return {
    testId: 'lab2aa/simulated-elections',
    seed: 1,
    variation: {},
    folders: { lab2a: FOLDER },
    files: { ...below('/typekv', givenSources(PROJECT_ROOT)), ...below(FOLDER, { ...files, 'election.ts': mistaken }) },
  };
}

describeInBrowser('the debugger', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-debugger-'));
  const complaints: string[] = [];
  let page: Page;
  /** Waits until the page shows the run after this many events of the simulation. */
  const arriveAt = (position: number): Promise<unknown> =>
    page.waitForFunction(`document.getElementById('step').value === '${position}'`);

  beforeAll(async () => {
    const file = join(folder, 'debugger.html');
    writeFileSync(file, renderDebugger({ run: mistakenElections(), ...(await debuggerPrograms()) }));
    page = await openPrivateTab();
    page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(pathToFileURL(file).href);
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('the page opens on the story, and one click later it marks the vote that changed', async () => {
    await page.locator('.story-broken').waitFor();
    expect(await page.locator('#stage').isVisible()).toBe(false);
    await page.getByRole('button', { name: 'Open the run' }).click();
    expect(await page.locator('#place').textContent()).toMatch(/^Step \d · [\d.]+ ms$/);
    await page.getByText('The run ends here: violation, one vote per term.', { exact: true }).waitFor();
    expect(await page.locator('#state-panel td .changed').allTextContents()).toEqual(['2']);
    expect(complaints).toEqual([]);
  });

  test('State has the wrong call that the story shows', async () => {
    const clause = await page.locator('#story-steps .story-clause').textContent();
    expect(await page.locator('#state-panel .story-clause').allTextContents()).toEqual([clause]);
  });

  test('a step of the story leads to its event, and the first vote of a candidate is marked as new', async () => {
    await page.getByRole('button', { name: 'Story', exact: true }).click();
    await page.getByRole('button', { name: 'Show step 1 in the trace' }).click();
    await page.locator('#place', { hasText: 'Step 1' }).waitFor();
    await page.locator('#step').fill('38');
    await page.locator('#step').blur();
    await page.locator('#place', { hasText: '586.0 ms' }).waitFor();
    const candidate = page.locator('#state-panel tbody tr', { hasText: 'candidate' }).first();
    expect(await candidate.locator('.changed').allTextContents()).toEqual(['candidate', '1', '2']);
    await page.keyboard.press('End');
    await arriveAt(41);
  });

  test('with the keyboard, the wrong message is lost instead, and this run is a branch that can be saved', async () => {
    await page.keyboard.press('Backspace');
    await arriveAt(40);
    await page.keyboard.press('x');
    await page.getByText('open', { exact: true }).waitFor();
    await page.keyboard.press('4');
    await page.getByText(/^Branch 1, from [\d.]+ ms$/).waitFor();
    const download = page.waitForEvent('download');
    await page.keyboard.press('s');
    expect((await download).suggestedFilename()).toMatch(/^lab2aa-simulated-elections-debugged-\w+\.replay\.json$/);
    expect(complaints).toEqual([]);
  });

  test('a store crashes, and is down in the picture', async () => {
    await page.getByRole('button', { name: 'node 3', exact: true }).click();
    await page.keyboard.press('c');
    await page.keyboard.press('1');
    await page.locator('#state-panel .role-down').waitFor();
    expect(await page.locator('#stage .story-off .story-head').innerText()).toMatch(/^node 3\s+down/);
    expect(complaints).toEqual([]);
  });

  test('the timeline replaces the picture on request, and has the same pending events', async () => {
    const count = await page.locator('#pending .event').count();
    await page.getByRole('button', { name: 'Timeline' }).click();
    expect([await page.isVisible('#stage'), await page.locator('#scene .event').count()]).toEqual([false, count]);
    await page.getByRole('button', { name: 'Timeline' }).click();
    expect([await page.isVisible('#stage'), await page.isVisible('#scene')]).toEqual([true, false]);
  });

  describe('in a free run', () => {
    const position = async (): Promise<number> => Number(await page.inputValue('#step'));
    const entries = (): Promise<string[]> => page.locator('#stage .story-leader .story-slot b').allTextContents();

    beforeAll(async () => {
      const file = join(folder, 'free-run.html');
      const files = {
        ...below('/typekv', givenSources(PROJECT_ROOT)),
        ...below(FOLDER, sourcesIn(join(PROJECT_ROOT, 'reference', 'lab2a'))),
      };
      const run = { ...mistakenElections(), testId: 'lab2ac/free-run-3-1', files };
      writeFileSync(file, renderDebugger({ run, ...(await debuggerPrograms()) }));
      await page.goto(pathToFileURL(file).href);
    });

    test('the page opens on the stores, and a follower refuses a proposal', async () => {
      await page.locator('#stage .story-clients', { hasText: 'propose "1.0" → refused: NotLeader' }).waitFor();
      expect(await page.locator('#stage .story-standing').allTextContents()).toEqual(Array(3).fill('follower'));
    });

    test('Play continues by itself until another button is pressed', async () => {
      await page.getByRole('button', { name: 'Play' }).click();
      await page.locator('#stage .story-leader').waitFor();
      await page.getByRole('button', { name: 'Back' }).click();
      expect(await page.textContent('#play')).toBe('Play');
      await page.locator('#stage .story-leader').waitFor({ state: 'detached' });
      const paused = await position();
      await page.waitForTimeout(1500);
      expect(await position()).toBe(paused);
    });

    test('Play stops at the end of the run', async () => {
      const last = Number(await page.getAttribute('#step', 'max'));
      await page.locator('#step').fill(String(last - 5));
      await arriveAt(last - 5);
      await page.getByLabel('Speed').selectOption('16×');
      await page.getByRole('button', { name: 'Play' }).click();
      await page.getByText('The run ends here: pass.').waitFor();
      await page.getByRole('button', { name: 'Play' }).waitFor();
      expect(await position()).toBe(last);
    });

    test('a long log shows its last entries with index and term, and the earlier ones on request', async () => {
      expect(await entries()).toEqual(['5@1', '6@1', '7@1', '8@1', '9@1', '10@1']);
      await page.getByRole('button', { name: 'Earlier entries' }).click();
      expect(await entries()).toEqual(['1@1', '2@1', '3@1', '4@1', '5@1', '6@1']);
      expect(complaints).toEqual([]);
    });
  });
});
