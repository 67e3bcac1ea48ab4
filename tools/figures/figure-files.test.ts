/**
 * Goal: the recorded figures agree with their pages. `table-copies.acceptance.test.ts` compares their blocks with their
 * data.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { DOCUMENTS } from '#cli/docs/navigation';
import { FIGURES_FOLDER, readFigure } from '#cli/docs/recorded-figures';
import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { stillStep } from '#harness/report/story/figure';
import { escapeMarkup } from '#harness/report/story/html/escape';

import { differencesFromLessons, figureMarkdown, freePlayRun } from './figure-files';
import { SCENE_FILES } from './run-scene';

const NAMES = [...SCENE_FILES.keys()];

test('each figure has a scene, and each scene is on a page', () => {
  expect(readdirSync(FIGURES_FOLDER).sort()).toEqual(NAMES.flatMap((name) => [`${name}.json`, `${name}.svg`]).sort());
  const pages = DOCUMENTS.map((file) => readFileSync(join(PROJECT_ROOT, file), 'utf8')).join('\n');
  expect(NAMES.filter((name) => !pages.includes(`\n<!-- generated: simulation ${name} -->\n`))).toEqual([]);
});

test('the names and numbers of a figure occur in the prose of its lesson', () => {
  expect(NAMES.flatMap(differencesFromLessons)).toEqual([]);
});

test('the link of each figure names a run in the simulation', () => {
  expect(NAMES.filter((name) => testById(freePlayRun(readFigure(name)!), EDITION)?.kind !== 'simulated')).toEqual([]);
});

test.each(NAMES)('neither the picture of %s nor the open part of its block goes beyond the question', (name) => {
  const figure = readFigure(name)!;
  const later = figure.steps.slice(stillStep(figure) + 1).map(({ say }) => say);
  const replies = figure.steps.flatMap(({ ask }) => ask?.choices.map(({ reply }) => reply) ?? []);
  const [open, closed = ''] = figureMarkdown([name])!.split('<details>');
  expect([...later, ...replies].filter((text) => open!.includes(text))).toEqual([]);
  expect(later.filter((text) => !closed.includes(text))).toEqual([]);
  const lines = readFileSync(join(FIGURES_FOLDER, `${name}.svg`), 'utf8').matchAll(/>([^>]*)<\/text>/g);
  const sentence = escapeMarkup(figure.steps[stillStep(figure)]!.say.replaceAll('`', ''));
  expect([...lines].map(([, text]) => text).join(' ')).toContain(`${stillStep(figure) + 1} ${sentence}`);
});
