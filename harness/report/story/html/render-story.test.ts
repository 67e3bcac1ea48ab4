/**
 * Goal: the markup of a story says what the data says. Method: render sample stories, and read their classes and texts.
 * The tests of the report page check the escaping, and the layout in a browser.
 */
import type { Story } from '#harness/report/story/story';
import { FACT, GUESS, LOST_WRITE } from '#harness/report/testing/sample-story';

import { renderClue } from './render-clue';
import { renderStep, renderStory } from './render-story';

const plain = (markup: string): string => markup.replace(/<[^>]*>/g, '').replaceAll('&quot;', '"');

function changedCells(story: Story, index: number): string[] {
  const cells = renderStep(story, index).matchAll(/class="story-cell[^"]* story-changed"><b>(.*?)<\/b>/g);
  return [...cells].map(([, text]) => plain(text!));
}

test('a step highlights only the cells that differ from the step before', () => {
  expect(LOST_WRITE.steps.map((_, index) => changedCells(LOST_WRITE, index))).toEqual([
    ['x = "x2"'],
    ['believes x = "x2"'],
    ['x = "x2"'],
    ['expected "x2"', 'x = "x1"'],
  ]);
});

test('a row that has lost a cell has its label highlighted', () => {
  const story: Story = {
    actors: [{ name: 'node 1', kind: 'machine', state: { rows: { log: [{ text: '1@1' }, { text: '2@1' }] } } }],
    steps: [{ say: 'It truncates its log.', state: { 'node 1': { rows: { log: [{ text: '1@1' }] } } } }],
  };
  expect(renderStep(story, 0)).toContain('<span class="story-label story-changed">log</span>');
  expect(changedCells(story, 0)).toEqual([]);
});

test('a screen reader gets in words what the arrows and colours show', () => {
  const text = plain(renderStep(LOST_WRITE, 3));
  expect(text).toContain('Step 4A get returns the old value. This step violates the property.');
  expect(text).toContain('Message from store 1 to client 1: "x1" (refused)');
  expect(text).toContain('expected "x2" (wrong, changed)');
});

test('the label of a message names an actor that has no box', () => {
  const steps = [{ say: 'It asks.', messages: [{ from: 'store 1', to: 'scheduler', label: 'split' }] }];
  expect(renderStory({ ...LOST_WRITE, steps })).toContain('<p>store 1 → scheduler: split</p>');
});

test('the claim of a clue follows its line, and only a guess says that it can be wrong', () => {
  expect(plain(renderClue(FACT))).toMatch(/^Your code .*54 +await this.*?;Step 1 This line made the write.*55 }/);
  expect(plain(renderClue(FACT))).not.toContain('guess');
  expect(plain(renderClue(GUESS))).toMatch(/^A guess can be wrong rawGet, labs\/lab1\/raw-api.ts:17Only the failing/);
});
