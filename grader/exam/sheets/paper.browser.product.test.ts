/**
 * Goal: whatever the content, a sheet prints on two pages and a key on one, and nothing is cut off.
 * Method: print the largest exam to PDF in a headless Chromium, and count the pages.
 */
import type { Page } from 'playwright-core';

import { describeInBrowser, openPrivateTab } from '#harness/report/testing/chromium';
import { largestStory } from '#harness/report/testing/sample-story';

import { renderKey } from './key';
import { DUPLEX_NOTE, paperDocument } from './paper';
import { renderSheet } from './sheet';
import { sampleExam } from './testing/sample-exam';

const addressee = { name: 'W'.repeat(500), team: 'team '.repeat(100) };
const largest = sampleExam({ text: 'x'.repeat(5_000), story: largestStory() });
const contents = [largest, { kind: 'none' as const, reason: 'No part passes.' }];
const sheets = contents.map((content) => renderSheet(addressee, content));
const keys = contents.map((content) => renderKey(addressee, content, ['a', 'b', 'c']));

describeInBrowser('on paper', () => {
  let page: Page;

  beforeAll(async () => {
    // The pages must fit even if they were opened on a narrow screen.
    page = await openPrivateTab({ viewport: { width: 390, height: 800 } });
  });

  async function countPages(format: string): Promise<number | undefined> {
    return (await page.pdf({ format })).toString('latin1').match(/\/Type \/Page\b/g)?.length;
  }

  test('each sheet has two pages and each key has one, on A4 and on Letter, and all content is on them', async () => {
    await page.setContent(paperDocument('Exam', [...sheets, ...keys]));
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect([await countPages('A4'), await countPages('Letter')]).toEqual([6, 6]);
    await page.emulateMedia({ media: 'print' });
    const overflows = `[...document.querySelectorAll('.page')].filter((page) =>
      page.scrollHeight > page.clientHeight + 1 || page.scrollWidth > page.clientWidth + 1).length`;
    expect(await page.evaluate(overflows)).toBe(0);
  });

  test('each answer has a box of at least 40 mm, also on a page that is scaled down', async () => {
    await page.goto('about:blank');
    await page.setContent(paperDocument('Exam', [sheets[0]!]));
    await page.emulateMedia({ media: 'print' });
    const millimetres = `[...document.querySelectorAll('.answer')].map((box) =>
      Math.round((box.getBoundingClientRect().height * 25.4) / 96))`;
    const heights = await page.evaluate<number[]>(millimetres);
    expect(heights.map((height) => Math.min(height, 40))).toEqual([40, 40, 40]);
  });

  test('for two-sided printing, an empty page follows each key', async () => {
    await page.goto('about:blank');
    await page.setContent(paperDocument('Keys', [keys[1]!, keys[1]!], DUPLEX_NOTE));
    expect(await countPages('Letter')).toBe(4);
  });
});
