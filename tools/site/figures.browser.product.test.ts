/**
 * Goal: a reader steps through a figure, on a phone and with the keyboard, and cannot see an answer too early.
 * Method: put all figures on one page of the site's frame, and open it from disk in a headless Chromium.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { BrowserContextOptions, Locator, Page } from 'playwright-core';

import { pageTemplate } from '#cli/docs/page-template';
import { writeSite } from '#cli/docs/write-site';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { SCENE_FILES } from '#tools/figures/run-scene';

import { figureAssets, figureHtml } from './figures';
import { accessibilityProblems, overflowOf, watchConsole } from './playground/testing/page-checks';
import { siteAssets } from './site-assets';

/**
 * Runs in the page. It clicks through every figure, and returns a line for each box that moves, and for each text that
 * leaves its box or the figure.
 */
const FIND_LAYOUT_PROBLEMS = `[...document.querySelectorAll('.story-figure')].flatMap((figure) => {
  const problems = [];
  const places = new Set();
  for (const _ of figure.querySelectorAll('.story-dots i')) {
    const { x, y } = figure.getBoundingClientRect();
    const boxes = [...figure.querySelectorAll('.story-actor')].map((box) => box.getBoundingClientRect());
    places.add(boxes.map((box) => [box.x - x, box.y - y, box.width, box.height].map(Math.round)).join());
    for (const text of figure.querySelectorAll('.story-stage :is(b, small, p, .story-standing)')) {
      const outer = text.parentElement.closest('.story-cell, .story-actor, .story-stage').getBoundingClientRect();
      const inner = text.getBoundingClientRect();
      if (inner.left < outer.left - 1 || inner.right > outer.right + 1) problems.push(text.textContent + ' overflows');
    }
    (figure.querySelector('[data-choice]') ?? figure.querySelector('.story-main')).click();
  }
  if (places.size !== 1) problems.push('the boxes move');
  return [...new Set(problems)].map((problem) => figure.parentElement.id + ': ' + problem);
})`;

/**
 * Runs in the page. For each step of each figure, it scrolls the first message to the top of the screen, and
 * returns a line if a button that continues the story is then out of view.
 */
const FIND_HIDDEN_BUTTONS = `[...document.querySelectorAll('.story-figure')].flatMap((figure) =>
  [...figure.querySelectorAll('.story-dots i')].flatMap((_, step) => {
    const first = figure.querySelector('.story-lane') ?? figure.querySelector('.story-machines');
    const top = first.getBoundingClientRect().top - document.querySelector('.top').offsetHeight;
    scrollBy({ top, behavior: 'instant' });
    const button = [...figure.querySelectorAll('[data-choice]')].at(-1) ?? figure.querySelector('.story-main');
    const isHidden = button.getBoundingClientRect().bottom > innerHeight;
    button.click();
    return isHidden ? [figure.parentElement.id + ', step ' + (step + 1)] : [];
  }))`;

/** Runs in the page. It returns a line for each choice that appears where the main button has just been. */
const FIND_CHOICES_UNDER_POINTER = `[...document.querySelectorAll('.story-figure')].flatMap((figure) =>
  [...figure.querySelectorAll('.story-dots i')].flatMap((_, step) => {
    const main = figure.querySelector('.story-main');
    const before = main.getBoundingClientRect();
    (figure.querySelector('[data-choice]') ?? main).click();
    return [...figure.querySelectorAll('[data-choice]')]
      .map((choice) => choice.getBoundingClientRect())
      .filter(({ top, bottom }) => top < before.bottom && bottom > before.top)
      .map(() => figure.parentElement.id + ', step ' + (step + 2));
  }))`;

/** Runs in the page. It returns the name of each figure in which Back or the main button moves between steps. */
const FIND_MOVING_BUTTONS = `[...document.querySelectorAll('.story-figure')].flatMap((figure) => {
  const places = [...figure.querySelectorAll('.story-dots i')].map(() => {
    const { y } = figure.getBoundingClientRect();
    const buttons = [...figure.querySelectorAll('.story-controls button')].filter((each) => each.checkVisibility());
    const boxes = buttons.map((button) => button.getBoundingClientRect());
    (figure.querySelector('[data-choice]') ?? figure.querySelector('.story-main')).click();
    return boxes.map((box) => [box.left, box.right, box.top - y].map(Math.round)).join();
  });
  return new Set(places).size === 1 ? [] : [figure.parentElement.id + ': ' + [...new Set(places)].join(' or ')];
})`;

describeInBrowser('the figures', () => {
  const complaints: string[] = [];
  let home: string;

  async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
    const viewport = { width: 390, height: 664 };
    const page = await openPrivateTab({ viewport, reducedMotion: 'reduce', ...options });
    watchConsole(page, complaints);
    await page.clock.install();
    await page.goto(pathToFileURL(join(home, path)).href);
    return page;
  }
  /** Everything that a screen reader can read. */
  const readable = (figure: Locator): Promise<string> => figure.ariaSnapshot();

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'typekv-figures-'));
    const pageWith = (page: string, names: readonly string[]): [string, string] => {
      const body = names.map((name) => `<div id="${name}">${figureHtml([name])}</div>`).join('');
      return [page, pageTemplate({ page, title: 'Figures', body, headings: [], sidebar: [] })];
    };
    const some = ['conflict', 'leader-dies', 'figure-8', 'absent-store'];
    const pages = [pageWith('all.html', [...SCENE_FILES.keys()]), pageWith('some.html', some)];
    writeSite(home, new Map([...pages, ...siteAssets(), ...(await figureAssets())]));
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));
  afterEach(() => expect(complaints.splice(0)).toEqual([]));

  test('on a phone, no box moves and no text overflows in any step', async () => {
    const page = await open('all.html');
    expect(await page.evaluate(FIND_LAYOUT_PROBLEMS)).toEqual([]);
    expect(await overflowOf(page)).toBe(0);
  });

  test('on a phone, the messages and the buttons of every step are visible together', async () => {
    expect(await (await open('all.html')).evaluate(FIND_HIDDEN_BUTTONS)).toEqual([]);
  });

  test.each([360, 390, 1280])('in a window of %i pixels, the buttons stay in place between steps', async (width) => {
    const page = await open('all.html', { viewport: { width, height: 664 } });
    expect(await page.evaluate(FIND_MOVING_BUTTONS)).toEqual([]);
  });

  test.each([390, 800, 1280])('in a window of %i pixels, no choice appears where Next was', async (width) => {
    const page = await open('all.html', { viewport: { width, height: 800 } });
    expect(await page.evaluate(FIND_CHOICES_UNDER_POINTER)).toEqual([]);
  });

  test('the keyboard moves through the steps, but not past a question, whose answer nobody can read yet', async () => {
    const page = await open('some.html');
    const figure = page.locator('#conflict');
    await figure.getByRole('button', { name: 'Next' }).press('Enter');
    for (let i = 0; i < 4; i++) await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowRight');
    expect(await readable(figure)).toContain('Step 5 of 7');
    expect(await readable(figure)).not.toMatch(/refuses|conflict at|twice|start again/);
    expect(await accessibilityProblems(page)).toEqual([]);

    await page.keyboard.press('Enter');
    expect(await figure.locator('[aria-live]').textContent()).toMatch(
      /^Step 6 .*\? Not quite\. You chose “Accept it”.* The answer is “Refuse it”/,
    );
    await page.keyboard.press('ArrowLeft');
    await figure.getByRole('button', { name: 'Refuse it' }).click();
    expect(await readable(figure)).toMatch(/conflict at 9[^]*You were right/);
  });

  test('the figure of the first page plays by itself, and waits for its button', async () => {
    const page = await open('some.html', { reducedMotion: 'no-preference' });
    const figure = page.locator('#leader-dies');
    await page.clock.runFor(60_000);
    expect(await readable(figure)).toMatch(/All is well/);
    await figure.getByRole('button', { name: 'Kill the leader' }).click();
    await page.clock.runFor(60_000);
    expect(await readable(figure)).toMatch(/no write was lost[^]*Start again/);
  });

  test('with reduced motion, no figure plays by itself', async () => {
    const page = await open('some.html');
    await page.clock.runFor(60_000);
    expect(await readable(page.locator('#leader-dies'))).toMatch(/A client writes[^]*Next/);
  });

  test('without JavaScript, a figure shows its question, and has the answer in a closed block', async () => {
    const figure = (await open('some.html', { javaScriptEnabled: false })).locator('#conflict');
    expect(await figure.innerText()).toMatch(/prewrite alice=20[^]*Should the store accept/);
    expect(await figure.innerText()).not.toContain('refuses');
    await figure.locator('summary').click();
    expect(await figure.innerText()).toContain('The store refuses');
  });
});
