/**
 * Goal: the playground's results belong to the code and the part that are currently shown, and name the cause of a
 * failure. Method: alternate between editing the code and running tests.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Locator, Page } from 'playwright-core';

import { PROJECT_ROOT } from '#grader/root';
import { describeInBrowser } from '#harness/report/testing/chromium';

import { GRADED_TEST, PlaygroundSite, SOLUTION, paste } from './testing/playground-site';

const OUTDATED = 'These results are about older code';

const BREAK_COMPILER = `Object.defineProperty(globalThis, 'TYPEKV_TYPES', {
  get: () => ({ compiler: 'throw new Error()', program: '', files: {} }),
});`;

describeInBrowser('the results in the playground', () => {
  let site: PlaygroundSite;
  let page: Page;
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const openTrace = (): Promise<void> => page.getByRole('button', { name: /^Raw trace/ }).click();
  const results = (): Locator => page.getByRole('region', { name: 'Results' });
  const points = (): Locator => page.getByText(/^\d+ of \d+ points/);

  beforeAll(async () => (site = await PlaygroundSite.start()));
  afterEach(() => site.reset());
  afterAll(() => site.close());

  /** Grades the stubs, which is the fastest way to get a failing grade. */
  async function gradeStubs(without = ['types.js']): Promise<void> {
    page = await site.openTab({ without });
    await press('Run');
    await page.getByText('0 of 96 points').waitFor();
  }

  test('the report of a failure does not hide the next grade, or the next part', async () => {
    await gradeStubs();
    await openTrace();
    await press('Run');
    await points().waitFor({ state: 'attached' });
    expect(await points().isVisible()).toBe(true);
    await openTrace();
    await page.getByLabel('Part', { exact: true }).selectOption('lab2aa');
    await page.getByRole('tab', { name: 'election.ts' }).waitFor();
    expect(await page.locator('#report').isVisible()).toBe(false);
    expect(await results().textContent()).toContain('The results appear here');
  });

  test('a report that loads late does not scroll the page away from the next click', async () => {
    await gradeStubs();
    await page.evaluate(`
      [...document.querySelectorAll('button')].find(({ textContent }) => textContent.startsWith('Raw trace')).click();
      scrollTo(0, 0);`);
    await page.frameLocator('#report iframe').locator('#trace[open]').waitFor();
    await page.evaluate('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))');
    expect(await page.evaluate('scrollY')).toBe(0);
  });

  test('results say so while the code differs from the graded code, also if another tab has changed it', async () => {
    await gradeStubs();
    await openTrace();
    await paste(page, 'raw-api.ts', '// changed');
    expect(await page.getByText(OUTDATED).isVisible()).toBe(true);
    await page.keyboard.press('Control+z');
    expect(await page.getByText(OUTDATED).isVisible()).toBe(false);
    await paste(await site.openTab({ without: ['grader.js'] }), 'standalone-storage.ts', '// changed elsewhere');
    await page.getByText(OUTDATED).waitFor();
  });

  test('a test that runs alone is not added to the results of older code', async () => {
    await gradeStubs([]);
    for (const [name, text] of Object.entries(SOLUTION)) await paste(page, name, text);
    await page.getByRole('button', { name: GRADED_TEST }).click();
    await press('Run only this test');
    await page.getByText(/^3 of \d+ points/).waitFor();
    expect(await points().textContent()).toContain('3 of 3 points');
    expect(await results().getByRole('list', { name: 'Tests' }).getByRole('listitem').count()).toBe(1);
    expect(await results().textContent()).toContain('Only this test ran');
  });

  test('a tick belongs to the code that earned it, also after a reload', async () => {
    page = await site.openTab({ path: 'playground.html#lab1/task-1' });
    const step = (): Locator => page.getByRole('button', { name: 'Task 1:' });
    await paste(page, 'standalone-storage.ts', SOLUTION['standalone-storage.ts']!);
    await press('Test this task');
    await points().waitFor();
    await step().click();
    expect(await step().textContent()).toBe('1 ✓');
    await paste(page, 'standalone-storage.ts', '// other code');
    expect(await step().textContent()).toBe('1 ?');
    await paste(page, 'standalone-storage.ts', SOLUTION['standalone-storage.ts']!);
    expect(await step().textContent()).toBe('1 ✓');
    await page.getByText('Files', { exact: true }).click();
    await press('Reset this file …');
    await press('Reset');
    await page.getByText('Reset labs/').waitFor();
    expect(await page.locator('#task').innerText()).not.toMatch(/1 [✓?]|of \d+ passed/);
    await page.reload();
    expect(await step().textContent()).toBe('1');
  });

  test('a task without tests gets no tick', async () => {
    page = await site.openTab({ path: 'playground.html#lab5d/task-4', without: ['grader.js'] });
    await page.getByText('This task has no tests of its own').waitFor();
    await page.getByRole('textbox', { name: 'Code' }).pressSequentially('anything');
    await page.getByText('Saved in this browser').waitFor();
    expect(await page.getByRole('group', { name: 'Tasks' }).textContent()).not.toContain('✓');
  });

  test('a second tab gains and loses the ticks of the first one', async () => {
    const other = await site.openTab({ path: 'playground.html#lab1/task-1', without: ['grader.js'] });
    page = await site.openTab({ path: 'playground.html#lab1/task-1' });
    const untilStep = (text: string): Promise<void> =>
      other.getByRole('group', { name: 'Tasks' }).getByText(text, { exact: true }).waitFor();
    for (const [code, step] of [
      [SOLUTION['standalone-storage.ts']!, '1 ✓'],
      ['// other code', '1'],
    ] as const) {
      await page.getByRole('button', { name: 'Task 1:' }).click();
      await paste(page, 'standalone-storage.ts', code);
      await press('Test this task');
      await points().waitFor();
      await untilStep(step);
    }
  });

  test('the message and the story of a thrown error have the same column', async () => {
    page = await site.openTab({ path: 'playground.html#lab1/task-1' });
    const code = "export class StandaloneStorage {\n  constructor() {\n        throw new Error('here');\n  }\n}";
    await paste(page, 'standalone-storage.ts', code);
    await press('Test this task');
    await points().waitFor();
    const shown = await results().textContent();
    await openTrace();
    const trace = page.frameLocator('#report iframe');
    await trace.locator('#trace[open]').waitFor();
    const places = `${shown} ${await trace.locator('body').textContent()}`.match(/storage\.ts:3:\d+/g);
    expect(places!.length).toBeGreaterThan(1);
    expect([...new Set(places)]).toEqual(['storage.ts:3:15']);
  });

  test('a failure has the printed lines, and the column of its throw', async () => {
    page = await site.openTab({ path: 'playground.html#lab1/task-1' });
    const mistake = "console.log('<b>seen</b>', 7);\n    throw new Error('here');";
    const code = SOLUTION['standalone-storage.ts']!.replace(/^ {2}(?:async )?write\(.*\{$/m, `$&\n${mistake}`);
    const line = code.split('\n').findIndex((text) => text.includes("'here'")) + 1;
    await paste(page, 'standalone-storage.ts', code);
    await press('Test this task');
    await points().waitFor();
    expect(await results().innerText()).toMatch(/Printed\s+<b>seen<\/b> 7/);
    expect(await results().innerText()).toContain(`standalone-storage.ts:${line}:11`);
  });

  test('a link to a deleted file says so, and opens no tab', async () => {
    page = await site.openTab();
    await page.evaluate(`localStorage.setItem('typekv-playground/lab1/own.ts', '\\nthrow new Error("own");')`);
    await page.reload();
    await paste(page, 'standalone-storage.ts', "import './own';");
    await press('Test this task');
    await points().waitFor();
    await page.getByRole('tab', { name: 'own.ts' }).click();
    await page.getByText('Files', { exact: true }).click();
    await press('Delete this file …');
    await press('Delete');
    await page.getByText('Deleted labs/').waitFor();
    await results().getByRole('button', { name: 'labs/lab1/own.ts' }).first().click();
    expect(await page.getByRole('tab').allTextContents()).not.toContain('own.ts');
    expect(await page.locator('#saved').textContent()).toBe('labs/lab1/own.ts was deleted or renamed.');
  });

  test('a click counts although the grade ends while the mouse button is down', async () => {
    // The grade runs as usual, but the test decides when the page gets its outcome.
    const prepare = `{
      const held = new Promise((resolve) => (globalThis.endGrade = resolve));
      let make;
      Object.defineProperty(globalThis, 'makePlaygroundGrader', {
        set: (value) => (make = value),
        get: () => (...values) => {
          const grader = make(...values);
          const grade = (request, events) => {
            const running = grader.grade(request, events);
            globalThis.graded = running.outcome;
            return { ...running, outcome: held.then(() => running.outcome) };
          };
          return { grade };
        },
      });
    }`;
    page = await site.openTab({ without: ['types.js'], prepare });
    await press('Run');
    const last = results().getByRole('listitem').getByRole('button').last();
    await last.waitFor();
    await page.evaluate('graded.then(() => undefined)');
    const title = await last.textContent();
    await last.hover();
    await page.mouse.down();
    await page.evaluate('endGrade()');
    await page.mouse.up();
    await points().waitFor();
    expect(await results().getByRole('heading').first().textContent()).toBe(title);
  });

  test('an endless loop is named with its line during the grade, which does not go on under another part', async () => {
    page = await site.openTab();
    await paste(page, 'standalone-storage.ts', `\n\nwhile (true) {}\n${SOLUTION['standalone-storage.ts']!}`);
    await press('Run');
    const place = results().getByRole('button', { name: 'labs/lab1/standalone-storage.ts:3' }).first();
    const crosses = results().getByRole('listitem');
    await place.or(crosses).first().waitFor();
    expect(await place.isVisible()).toBe(true);
    await crosses.first().waitFor();
    expect(await page.getByRole('region', { name: 'Test', exact: true }).textContent()).toMatch(
      /endless loop.*storage\.ts:3, which is very slow or endless/s,
    );

    await page.getByLabel('Part', { exact: true }).selectOption('lab2aa');
    await page.getByRole('tab', { name: 'election.ts' }).waitFor();
    expect(await crosses.count()).toBe(0);
    expect(await page.getByRole('button', { name: 'Stop' }).isVisible()).toBe(false);
  });

  test('each run compiles the code as it is now, with all of TypeScript, also after an edit is undone', async () => {
    page = await site.openTab();
    const card = page.getByRole('region', { name: 'Test', exact: true });
    const stub = readFileSync(join(PROJECT_ROOT, 'labs', 'lab1', 'standalone-storage.ts'), 'utf8');
    const throwing = (text: string): string => `namespace Own {\n\n  throw new Error('${text}');\n}`;
    for (const [code, shown] of [
      [throwing('first'), /Error: first.*storage\.ts:3/s],
      [throwing('second'), /Error: second/],
      [stub, /StandaloneStorage\.constructor/],
    ] as const) {
      await paste(page, 'standalone-storage.ts', code);
      await press('Run');
      await points().waitFor();
      expect(await card.textContent()).toMatch(shown);
    }
  });

  test.each([
    ['is missing', { without: ['types.js'] }],
    ['does not start', { prepare: BREAK_COMPILER }],
  ])('if the compiler %s, the page says why written code cannot run', async (_, options) => {
    page = await site.openTab(options);
    await paste(page, 'raw-api.ts', '// changed');
    await press('Run');
    await page.getByText('The tests cannot run').or(points()).waitFor();
    expect(await results().textContent()).toContain('needs the TypeScript compiler, which failed. Reload the page.');
  });

  test('a syntax error is named as the reason for 0 points, with its line', async () => {
    page = await site.openTab();
    await paste(page, 'standalone-storage.ts', '\nexport const size = ;');
    await press('Run');
    const errors = page.getByRole('region', { name: /^(Syntax|Type) errors$/ });
    await page.getByText('0 of 96 points').waitFor();
    expect(await errors.textContent()).toMatch(/^1 syntax error.*does not load.*standalone-storage\.ts:2:21/s);
    expect(await results().textContent()).not.toContain('no points');
    const card = page.getByRole('region', { name: 'Test', exact: true });
    expect(await card.textContent()).toMatch(/^The code does not load.*standalone-storage\.ts:2:/s);
    expect(await card.getByRole('link').allTextContents()).toEqual([]);
  });
});
