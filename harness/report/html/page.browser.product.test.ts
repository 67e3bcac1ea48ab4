/**
 * Goal: the page works in a browser, from disk, without any request. Method: open the page in a headless Chromium. To
 * check what the canvas shows, the tests read the tooltip, which describes the object under the pointer, and the panel,
 * which describes the selected event.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { buildSync } from 'esbuild';
import type { Locator, Page } from 'playwright-core';

import type { FailureReport } from '#harness/report/report-data';
import { hostileReport } from '#harness/report/testing/hostile-report';
import { largeSampleReport, sampleReport } from '#harness/report/testing/sample-report';
import { FACT, GUESS, largestStory } from '#harness/report/testing/sample-story';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { tinyReport } from '#harness/report/testing/tiny-report';

import { BUNDLE_OPTIONS, renderReport } from './page';

/** A script that finds the visible words of up to twelve characters that lie on two lines. */
const BROKEN_WORDS = `{
  const broken = new Set();
  const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
  for (let text; (text = texts.nextNode()); ) {
    if (text.parentElement.closest('.story-spoken, .story-space, .hidden, pre')) continue;
    for (const { 0: word, index } of text.data.matchAll(/(?<!\\S)\\S{2,12}(?!\\S)/g)) {
      if (/[-–/?…]/.test(word)) continue;
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) broken.add(word);
    }
  }
  [...broken];
}`;

describeInBrowser('the report page', () => {
  let folder: string;
  let bundle: string;
  /** Collects the page's console output, errors and network requests. It must stay empty. */
  let complaints: string[];

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'typekv-report-'));
    bundle = buildSync({ ...BUNDLE_OPTIONS, entryPoints: [...BUNDLE_OPTIONS.entryPoints] }).outputFiles[0]!.text;
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  async function openStory(report: FailureReport): Promise<Page> {
    const path = join(folder, 'report.html');
    writeFileSync(path, renderReport(report, bundle));
    complaints = [];
    const page = await openPrivateTab({ viewport: { width: 1440, height: 900 } });
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('request', (request) => complaints.push(...(request.url().startsWith('file:') ? [] : [request.url()])));
    await page.goto(pathToFileURL(path).href);
    return page;
  }

  /** Opens the page, and its trace. */
  async function open(report: FailureReport): Promise<Page> {
    const page = await openStory(report);
    await page.getByText('Raw trace', { exact: true }).click();
    await page.locator('#moment-panel > *').first().waitFor();
    await page.locator('#lanes').focus();
    return page;
  }

  async function close(page: Page): Promise<void> {
    await page.close();
    expect(complaints).toEqual([]);
  }

  const now = (page: Page): Locator => page.locator('#moment-panel .now strong');
  const counter = (page: Page): Locator => page.locator('.stepper .time');

  /** The panel is filled in the frame after a key press. This waits for that frame. */
  async function settle(page: Page): Promise<void> {
    await page.evaluate('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))');
  }

  async function press(page: Page, ...keys: string[]): Promise<void> {
    for (const key of keys) await page.keyboard.press(key);
    await settle(page);
  }

  it('has no column of roles if no node has a role', async () => {
    const page = await open(tinyReport([{ at: 0, actor: 'store 1', kind: 'start', data: {} }]));
    expect(await page.locator('#moment-panel table').first().locator('th').allTextContents()).toEqual(['', 'status']);
    await close(page);
  });

  it('skips the folded events, until the reader opens them', async () => {
    const event = { at: 0, actor: 'store 1' };
    const page = await open(
      tinyReport([
        { ...event, kind: 'start', data: {} },
        { ...event, kind: 'write', data: { number: 1, sync: true, operations: 'an entry' }, isFolded: true },
        { ...event, kind: 'raft', data: { call: 'apply', index: 2 } },
      ]),
    );
    await press(page, 'Home', 'ArrowRight');
    expect(await now(page).textContent()).toBe('applies entry 2');
    await page.getByRole('button', { name: 'Raft', exact: true }).click();
    await press(page, 'Home', 'ArrowRight');
    expect(await now(page).textContent()).toContain('an entry');
    await close(page);
  });

  it('opens on the story, and a step leads to its event in the trace', async () => {
    const page = await openStory(sampleReport());
    expect(await page.locator('h1').textContent()).toBe('All answers must fit one order of the requests.');
    expect(await page.getByText('This line made the write that was lost.').first().isVisible()).toBe(true);
    expect(await page.locator('#canvas').isVisible()).toBe(false);
    await page.getByRole('button', { name: 'Show step 1 in the trace' }).click();
    await settle(page);
    expect(await counter(page).textContent()).toBe('event 3 of 783');
    await close(page);
  });

  it('opens a fault that has no event in the list of faults, and the next step at its event', async () => {
    const report = sampleReport();
    const steps = [
      { say: 'A partition.', event: 2, faultIndex: 0 },
      { say: 'A message.', event: 2, messages: [{ from: 'a', to: 'b', label: 'append', is: 'lost' as const }] },
    ];
    const page = await openStory({ ...report, story: { ...report.story, steps } });
    expect(await page.locator('.story-message').first().textContent()).toContain('append (lost)');
    await page.getByRole('button', { name: 'Show step 1 in the trace' }).click();
    expect(await page.locator('#faults-panel [aria-current="true"]').innerText()).toContain(report.faults[0]!.label);
    expect(await page.locator('#moment-panel').isVisible()).toBe(false);
    await page.getByRole('button', { name: 'Show step 2 in the trace' }).click();
    await settle(page);
    expect([await counter(page).isVisible(), await counter(page).textContent()]).toEqual([true, 'event 3 of 783']);
    await close(page);
  });

  it('leaves Home and the arrows to the page, until the reader clicks the picture', async () => {
    const page = await openStory(sampleReport());
    await page.getByText('Raw trace', { exact: true }).click();
    await press(page, 'ArrowUp', 'ArrowLeft', 'Home');
    expect(await counter(page).textContent()).toBe('event 783 of 783');
    // The page's content security policy forbids the `eval` with which `waitForFunction` polls.
    while ((await page.evaluate('scrollY')) !== 0) await settle(page);
    await page.locator('#canvas').click({ position: { x: 200, y: 5 } });
    await press(page, 'Home');
    expect(await counter(page).textContent()).toBe('event 1 of 783');
    await page.locator('.around button').last().click();
    await settle(page);
    await press(page, 'Home');
    expect(await counter(page).textContent()).toBe('event 1 of 783');
    await close(page);
  });

  it('follows the manual: a step, the raw trace, possible causes, and the switch for Raft', async () => {
    const manual = readFileSync(join(__dirname, '../../../docs/debugging.md'), 'utf8');
    const section = manual.split('\n## ').find((text) => text.startsWith('Read the page of a report'))!;
    const [trace, causes, raft, ...others] = [...section.matchAll(/\*\*(.+?)\*\*/g)].map(([, words]) => words!);
    expect(others).toEqual([]);
    const report = sampleReport();
    const write = { at: 0, actor: 'store 1', kind: 'write', data: { number: 1, sync: true, operations: '' } } as const;
    const page = await openStory({ ...report, events: [{ ...write, isFolded: true }, ...report.events] });
    await page.getByText(trace!, { exact: true }).click();
    await page.getByRole('button', { name: 'Show step 1 in the trace' }).click();
    await page.getByRole('button', { name: 'End of run' }).click();
    await settle(page);

    // An event at the start of the run has no cause at its end, so only the texts of the frame may stay bright.
    await page.evaluate(`{
      window.bright = new Set();
      const pen = document.getElementById('canvas').getContext('2d');
      const fillText = pen.fillText.bind(pen);
      pen.fillText = (text, ...place) => (pen.globalAlpha === 1 && bright.add(text), fillText(text, ...place));
    }`);
    const brightLabelsAfter = async (name: string): Promise<string[]> => {
      await page.evaluate('bright.clear()');
      await page.getByRole('button', { name, exact: true }).click();
      await settle(page);
      const texts = await page.evaluate<string[]>('[...bright]');
      return texts.filter((text) => /^(?:heartbeat|append|vote|commit|leader|follower)/.test(text));
    };
    expect(await brightLabelsAfter(raft!)).not.toEqual([]);
    expect(await page.getByRole('button', { name: raft!, exact: true }).getAttribute('aria-pressed')).toBe('true');
    expect(await brightLabelsAfter(causes!)).toEqual([]);
    await close(page);
  });

  it('breaks no short word in two', async () => {
    const comparison = [{ label: 'response', expected: 'a long answer, '.repeat(20), yours: 'another, '.repeat(30) }];
    const page = await open({ ...sampleReport(), story: { ...sampleReport().story, comparison } });
    await page.setViewportSize({ width: 1280, height: 800 });
    await press(page, 'End', 'ArrowLeft', 'ArrowLeft');
    expect(await page.evaluate(BROKEN_WORDS)).toEqual([]);
    await close(page);
  });

  it('breaks only the long words of a table with four columns, and the table fits a phone', async () => {
    const lock = 'Delete by 20, primary "a", TTL 3000';
    const comparison = [
      { label: 'write of "b" at 10', before: 'nothing', expected: 'Rollback by 10', yours: 'Rollback by 10' },
      { label: 'lock of "b"', before: lock, expected: lock, yours: 'nothing' },
      { label: 'value', before: `0x${'ab'.repeat(50)}`, expected: 'transactions', yours: 'transactions' },
    ];
    const page = await openStory({ ...sampleReport(), clues: [], story: { ...sampleReport().story, comparison } });
    for (const width of [1280, 720, 390]) {
      await page.setViewportSize({ width, height: 800 });
      const table = (await page.locator('.story-comparison').boundingBox())!;
      expect(await page.evaluate(BROKEN_WORDS)).toEqual([]);
      expect(table.x + table.width).toBeLessThan(width);
    }
    await close(page);
  });

  it('shows all steps of the largest story, on a phone too, and its boxes have one size in all steps', async () => {
    const page = await openStory({ ...sampleReport(), story: largestStory(), clues: [FACT, GUESS] });
    for (const width of [1280, 390]) {
      await page.setViewportSize({ width, height: 800 });
      const { sizes, outside } = await page.evaluate<{ sizes: string[]; outside: number }>(`({
        sizes: [...document.querySelectorAll('.story-machines')].map((row) => row.offsetHeight + ' ' + row.offsetWidth),
        outside: [...document.querySelectorAll('.story :is(p, .story-cell)')].filter((part) => {
          const [inner, outer] = [part, part.closest('li, figure')].map((one) => one.getBoundingClientRect());
          return inner.left < outer.left || inner.right > Math.min(outer.right, innerWidth);
        }).length,
      })`);
      expect([sizes.length, new Set(sizes).size, outside]).toEqual([7, 1, 0]);
    }
    await close(page);
  });

  it('opens the trace at its end, moves with the arrow keys, and shows the states of all actors', async () => {
    const page = await open(sampleReport());
    expect(await now(page).textContent()).toBe('The run ends here: violation, linearizability');
    expect(await page.locator('td.illegal').textContent()).toBe('idle; last get x → old');
    await press(page, 'Home');
    expect(await counter(page).textContent()).toBe('event 1 of 783');
    expect(await now(page).textContent()).toBe('starts');
    await press(page, 'ArrowRight', 'ArrowRight');
    expect(await counter(page).textContent()).toBe('event 3 of 783');
    await press(page, 'End', 'ArrowLeft', 'ArrowLeft');
    expect(await page.locator('#live').textContent()).toMatch(/^store \d at 8\d\d\.\d{3} ms: /);
    expect(await page.locator('tr', { hasText: 'store 1' }).textContent()).toContain('leader');
    expect(await page.locator('tr', { hasText: 'store 3' }).textContent()).toContain('leader');
    await press(page, 'Home', 'ArrowDown');
    expect(await page.locator('tr.current td').first().textContent()).toBe('store 1');
    await close(page);
  });

  it('goes from one end of a message to the other, and keeps the selected event if the axis changes', async () => {
    const page = await open(sampleReport());
    await press(page, 'End');
    while (!(await now(page).textContent())?.startsWith('← store 1: get response')) await press(page, 'ArrowLeft');
    await press(page, 'm');
    expect(await now(page).textContent()).toMatch(/^→ client 1: get response #\d+, old$/);
    await page.getByText('Go to the other end').click();
    await settle(page);
    expect(await now(page).textContent()).toMatch(/^← store 1: get response/);
    const selected = await counter(page).textContent();
    const details: string[] = [];
    for (let i = 0; i < 2; i++) {
      await press(page, 'a');
      details.push((await page.locator('.now .detail').textContent())!);
      expect(await counter(page).textContent()).toBe(selected);
    }
    expect(details.sort()).toEqual([
      expect.stringMatching(/^Sent \d+\.\d{3} ms, arrived \d+\.\d{3} ms\.$/),
      expect.stringMatching(/^Sent events? [\d–]+, arrived events? [\d–]+\.$/),
    ]);
    await close(page);
  });

  it('hides what the filters select', async () => {
    const page = await open(sampleReport());
    const around = page.locator('.around');
    expect(await around.textContent()).toContain('heartbeat');
    await page.locator('#groups button', { hasText: 'heartbeat' }).click();
    await settle(page);
    expect(await around.textContent()).not.toContain('heartbeat');
    expect(await around.textContent()).toContain('store 1');
    await page.locator('#lane-count').click();
    await page.locator('#actors button', { hasText: 'store 1' }).click();
    await settle(page);
    expect(await around.locator('span', { hasText: /^store 1$/ }).count()).toBe(0);
    expect(await page.locator('#lane-count').textContent()).toBe('Lanes: 7 of 8');
    await page.locator('#disk').click();
    await press(page, 'Home', 'ArrowRight');
    await close(page);
  });

  it('describes the object under the pointer, and selects it', async () => {
    const page = await open(sampleReport());
    const box = (await page.locator('#canvas').boundingBox())!;
    const lineOfClient1 = box.y + 90;
    await press(page, 'End');
    const tip = page.locator('#tooltip');
    // In the initial view, the only bar in the lane of client 1 is the illegal operation. Find it by moving the mouse
    // from right to left.
    let x = box.x + box.width - 5;
    for (; x > box.x + 100; x -= 5) {
      await page.mouse.move(x, lineOfClient1);
      if ((await tip.textContent())?.includes('get x → old') && (await tip.isVisible())) break;
    }
    expect(await tip.textContent()).toContain('No order of the operations explains its result.');
    await page.mouse.click(x, lineOfClient1);
    await settle(page);
    expect(await now(page).textContent()).toBe('✗ ILLEGAL: get x → old');
    await close(page);
  });

  it('zooms with the wheel and the keys, and moves with the pointer', async () => {
    const page = await open(largeSampleReport());
    const box = (await page.locator('#canvas').boundingBox())!;
    const middle = { x: box.x + box.width / 2, y: box.y + box.height - 30 };
    const picture = async (): Promise<string> => {
      await settle(page);
      return page.evaluate<string>(`document.getElementById('canvas').toDataURL()`);
    };
    const first = await picture();
    await page.mouse.move(middle.x, middle.y);
    await page.mouse.wheel(0, 300);
    const wheeled = await picture();
    await page.mouse.down();
    await page.mouse.move(middle.x + 200, middle.y, { steps: 4 });
    await page.mouse.up();
    const dragged = await picture();
    await press(page, '0');
    const whole = await picture();
    expect(new Set([first, wheeled, dragged, whole]).size).toBe(4);
    await press(page, 'e');
    await page.mouse.move(0, 0);
    expect((await picture()) === first).toBe(true);
    await close(page);
  });

  it('changes between light and dark with the system theme or the button', async () => {
    const page = await open(sampleReport());
    const ground = (): Promise<string> => page.evaluate<string>('getComputedStyle(document.body).backgroundColor');
    await page.emulateMedia({ colorScheme: 'dark' });
    const dark = await ground();
    await page.emulateMedia({ colorScheme: 'light' });
    const light = await ground();
    expect(dark).not.toBe(light);
    await page.locator('#theme').click();
    expect(await ground()).toBe(dark);
    await close(page);
  });

  it('has a name for every control', async () => {
    const page = await open(sampleReport());
    for (const control of await page.locator('button, [tabindex="0"], canvas[role]').all()) {
      const name =
        (await control.getAttribute('aria-label')) ??
        (await control.getAttribute('aria-labelledby')) ??
        (await control.textContent());
      expect(name?.trim() ?? '').not.toBe('');
    }
    await page.locator('#history-tab').focus();
    await page.keyboard.press('ArrowRight');
    expect(await page.locator('#faults-panel').isVisible()).toBe(true);
    expect(await page.locator('#faults-panel').textContent()).toContain(
      'client 1 and store 1 are partitioned from the others',
    );
    await close(page);
  });

  it('never interprets text of a solution as HTML', async () => {
    const page = await open(hostileReport());
    for (let i = 0; i < 8; i++) await press(page, 'ArrowLeft');
    const box = (await page.locator('#canvas').boundingBox())!;
    for (let x = 100; x < box.width; x += 60) await page.mouse.move(box.x + x, box.y + 90);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate(`'hacked' in window`)).toBe(false);
    expect(await page.locator('h1').textContent()).toContain('<img src=x');
    await close(page);
  });

  it('shows a run without events', async () => {
    const page = await open({ ...sampleReport(), events: [], faults: [], illegalOperations: [] });
    expect(await page.locator('#moment-panel').textContent()).toBe('This run has no events.');
    await press(page, 'ArrowLeft', 'ArrowRight', 'Home', 'End', 'm', '+', '-', '0', 'e', 'Escape');
    await close(page);
  });
});
