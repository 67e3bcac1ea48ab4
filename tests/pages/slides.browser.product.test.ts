/**
 * Goal: the lectures work from the disk, by keyboard and on paper. Nothing overflows, and no answer is seen early.
 * Method: open them in a headless Chromium of 1280 by 720 pixels, and press a key for each slide and step.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { Page } from 'playwright-core';

import { readFigure } from '#cli/docs/recorded-figures';
import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { LECTURES_FOLDER, lectureNames, writeLectures } from '#teach/slides/write-lectures';
import { watchConsole } from '#tools/site/playground/testing/page-checks';

const OWN =
  '# Own\n\n![A tall image](tall.svg)\n\n---\n\n## Run\n\n<!-- figure: lost-write -->\n\nNote:\nLet them vote.';

/** Runs in the page. It describes what the audience sees, and lists the texts that leave their area. */
const LOOK = `(() => {
  const slide = document.querySelector('section.present');
  const seen = (selector) =>
    [...slide.querySelectorAll(selector)].filter((each) => each.checkVisibility({ visibilityProperty: true }));
  const overflows = seen('*:not(svg *, .story-spoken, .story-space *)').filter((element) => {
    const area = element.parentElement.closest('.picture, .side, pre, section');
    const [inner, outer] = [element.getBoundingClientRect(), area.getBoundingClientRect()];
    const margin = area.matches('.picture, pre') || element.matches('.frame, .picture, .side') ? -1 : 24;
    return inner.width > 0 && Math.min(
      inner.left - outer.left, inner.top - outer.top, outer.right - inner.right, outer.bottom - inner.bottom) < margin;
  });
  const parts = seen('.step, .answer, .question')
    .map((part) => part.matches('.step') ? part.textContent : part.className);
  const place = 'slide ' + ([...slide.parentElement.children].indexOf(slide) + 1);
  return { view: [place, ...parts].join(', '), overflows: overflows.map((each) => each.textContent.slice(0, 40)) };
})()`;

interface Look {
  readonly view: string;
  readonly overflows: readonly string[];
}

/** What `LOOK` must say after each key. It is computed from the Markdown and the figures' data. */
function expectedViews(markdown: string): string[] {
  return markdown.split('\n\n---\n\n').flatMap((slide, i) => {
    const steps = readFigure(/<!-- figure: (\S+)/.exec(slide)?.[1] ?? '')?.steps;
    if (steps === undefined) return [`slide ${i + 1}`];
    return steps.map(({ ask }, n) =>
      [`slide ${i + 1}`, `Step ${n + 1} of ${steps.length}`, steps[n - 1]?.ask && 'answer', ask && 'question']
        .filter(Boolean)
        .join(', '),
    );
  });
}

describeInBrowser('the slides', () => {
  let out: string;
  let page: Page;
  let complaints: string[];

  beforeAll(() => {
    out = mkdtempSync(join(tmpdir(), 'typekv-slides-'));
    writeFileSync(join(out, 'own.md'), OWN);
    writeFileSync(join(out, 'tall.svg'), '<svg xmlns="http://www.w3.org/2000/svg" width="2000" height="3000"/>');
    writeLectures(out);
  });

  afterAll(() => rmSync(out, { recursive: true }));

  beforeEach(async () => {
    page = await openPrivateTab({ viewport: { width: 1280, height: 720 }, offline: true });
    complaints = [];
    watchConsole(page, complaints);
    page.context().on('request', (request) => {
      if (!request.url().startsWith('file://')) complaints.push(`requested ${request.url()}`);
    });
  });

  afterEach(async () => {
    await page.context().close();
    expect(complaints).toEqual([]);
  });

  async function open(name: string): Promise<void> {
    await page.goto(pathToFileURL(join(out, name.replace(/md$/, 'html'))).href);
    await page.waitForSelector('.reveal.ready');
  }

  async function press(key: string): Promise<Look> {
    await page.keyboard.press(key);
    return page.evaluate<Look>(LOOK);
  }

  test.each([...lectureNames(LECTURES_FOLDER), 'own.md'])('%s fits, and stops at each question', async (name) => {
    const expected = expectedViews(readFileSync(join(out, name), 'utf8'));
    await open(name);
    const looks = [await page.evaluate<Look>(LOOK)];
    while (looks.length < expected.length) looks.push(await press('PageDown'));
    expect(looks.map(({ view }) => view)).toEqual(expected);
    expect(looks.filter(({ overflows }) => overflows.length > 0)).toEqual([]);
  });

  test('the usual keys step in both directions', async () => {
    await open('own.md');
    const views: string[] = [];
    for (const key of ['ArrowRight', 'Space', 'ArrowDown', 'PageUp', 'ArrowUp', 'ArrowLeft'])
      views.push((await press(key)).view);
    expect(views).toEqual([1, 2, 3, 2, 1, 0].map((index) => expectedViews(OWN)[index]));
  });

  test("the speaker's view has the notes, and its keys step the audience's figure", async () => {
    await open('own.md');
    await press('PageDown');
    const [speaker] = await Promise.all([page.waitForEvent('popup'), page.keyboard.press('s')]);
    await speaker.getByText('Let them vote.').waitFor();
    await speaker.frameLocator('#current-slide iframe').locator('.reveal.ready').waitFor();
    await speaker.keyboard.press('PageDown');
    await page.locator('.question').waitFor();
    expect((await page.evaluate<Look>(LOOK)).view).toBe('slide 2, Step 2 of 7, question');
  });

  test('a PDF has a page for each slide and step', async () => {
    await open('own.md');
    const pdf = await page.pdf({ preferCSSPageSize: true });
    expect(pdf.toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(expectedViews(OWN).length);
  });
});
