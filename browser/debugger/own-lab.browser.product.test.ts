/**
 * Goal: the debugger shows a test of an instructor's own lab as the command line runs it, in the lab's own words.
 * Method: grade a tiny lab with a bug, and open the page of the same run in a browser.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { debuggerPrograms } from '#browser/build/debugger-programs';
import { debuggedRun } from '#cli/debug/debugged-run';
import { renderDebugger } from '#cli/debug/html/page';
import type { Moment } from '#cli/debug/messages';
import { Course, EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { RELAY_FILES, writeRelaySolution } from '#grader/lab/testing/relay-lab';
import { select } from '#grader/run/plan/plan';
import { newLoader } from '#grader/worker/run-task';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { runScenario } from '#harness/scenario/run-scenario';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { combineHashes } from '#harness/trace/hash';

const COURSE = new Course({ files: RELAY_FILES });

/** The page shows no hash, so this script keeps the last state that the worker has sent. */
const KEEP_MOMENT = `Worker = class extends Worker {
  constructor(address, options) {
    super(address, options);
    this.addEventListener('message', ({ data }) => data.end && data.kind === 'moment' && (globalThis.last = data));
  }
}`;

describeInBrowser('the debugger in an own lab', () => {
  let folder: string;
  let page: Page;

  async function open(test: string): Promise<void> {
    const file = join(folder, `${test}.html`);
    const run = debuggedRun(select({ parts: ['relay'], test, seed: 1 }, COURSE), folder);
    writeFileSync(file, renderDebugger({ run, ...(await debuggerPrograms()) }));
    await page.goto(pathToFileURL(file).href);
  }

  async function expectEndAsInNode(decisions: readonly DecisionAt[]): Promise<void> {
    await page.getByRole('button', { name: 'the end', exact: true }).click();
    await page.locator('#choice', { hasText: 'The run ends here' }).waitFor();
    const { traceHash, end } = await page.evaluate<Moment>('last');
    const options = { seed: 1, code: newLoader({ relay: join(folder, 'relay') }, EDITION), keepEvents: false };
    const graded = await runScenario(testById('relay/keeps', COURSE) as SimulatedTest, {
      ...options,
      variation: { decisions },
    });
    expect([traceHash, end!.message.split('\n')[0]]).toEqual([
      combineHashes([graded.traceHash]),
      graded.failure!.message,
    ]);
  }

  /** Goes to the start, and then forward until the message to the keeper is the next event. */
  async function goToMessage(): Promise<void> {
    await page.keyboard.press('Home');
    await page.waitForFunction("document.getElementById('step').value === '0'");
    while (!(await page.innerText('#pending')).includes('sender → keeper: keep: value 7')) {
      const step = await page.inputValue('#step');
      await page.keyboard.press('n');
      await page.waitForFunction(`document.getElementById('step').value !== '${step}'`);
    }
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'typekv-debugger-'));
    writeRelaySolution(folder);
    page = await openPrivateTab();
    await page.addInitScript(KEEP_MOMENT);
    await open('keeps');
    await page.getByRole('button', { name: 'Open the run' }).click();
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('the run ends with the hash and the failure of the command line', () => expectEndAsInNode([]));

  test("a delivered message shows the node's name, its line, its state and its disk", async () => {
    await goToMessage();
    await page.locator('#pending .happen', { hasText: 'sender → keeper' }).click();
    await page.locator('#state-panel code', { hasText: 'labs/relay/relay.ts:4' }).waitFor();
    expect(await page.locator('#stage .story-actor', { hasText: 'keeper' }).innerText()).toMatch(
      /kept 8.*disk\s+"kept"=\{value: 8\}/s,
    );
    const shown = `${await page.innerText('body')} ${await page.textContent('#help-text')}`;
    expect(shown).not.toMatch(/store|raft|region|leader|election/i);
  });

  test('a node is cut off and crashes by its name, and the saved run repeats that in Node', async () => {
    await goToMessage();
    for (const [key, effect] of [
      ['i', 'cut off'],
      ['c', 'down'],
    ] as const) {
      await page.getByRole('button', { name: 'keeper', exact: true }).click();
      await page.keyboard.press(key);
      await page.locator('#stage .story-actor', { hasText: new RegExp(`keeper.*${effect}`, 's') }).waitFor();
    }
    await page.keyboard.press('3');
    expect(await page.innerText('#steps-panel')).toMatch(/isolate\s+keeper.*crash\s+keeper/s);
    const download = page.waitForEvent('download');
    await page.keyboard.press('s');
    const saved = JSON.parse(readFileSync(await (await download).path(), 'utf8')) as {
      variation: { decisions: DecisionAt[] };
    };
    await expectEndAsInNode(saved.variation.decisions);
  });

  test('a mistake in the test has no verdict, and names the line of the test', async () => {
    await open('wrong');
    await page.locator('#why-line', { hasText: 'relay/tests.ts:18' }).waitFor();
    expect(await page.textContent('#verdict')).toBe('unknown');
  });
});
