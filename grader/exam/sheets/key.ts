/** The page that the examiner gets. */
import type { ExamQuestion, LineChange } from '#grader/exam/exam';
import { escapeMarkup } from '#harness/story/html/escape';
import { sentence } from '#harness/story/html/markup';
import { renderCodeLine } from '#harness/story/html/render-clue';
import { renderPaperSentences } from '#harness/story/html/render-paper';

import { type Addressee, renderPage, withShortTexts } from './paper';
import { type SheetContent, inSheetOrder, renderDetails, renderHeading } from './sheet';

const INSTRUCTIONS =
  'Tick what the student mentions; other words are fine. Each test below passes with the student’s code, and fails ' +
  'with the change. Its command repeats the failing run.';

/** @param commands for each question in the order of the sheet, the command that repeats its run */
export function renderKey(addressee: Addressee, content: SheetContent, commands: readonly string[]): string {
  const shown = withShortTexts(content);
  const body =
    shown.kind === 'none'
      ? `<h2>The sheet has no questions</h2><p class="notice">${sentence(shown.reason)}</p>`
      : `<p>${INSTRUCTIONS}</p>${inSheetOrder(shown)
          .map((question, i) => renderAnswer(question, i, commands[i]!))
          .join('')}`;
  return renderPage('key', addressee, 'TypeKV exam: the key', body);
}

function renderAnswer(question: ExamQuestion, index: number, command: string): string {
  const { answer, mentions, place, property, rule, report, story, givens, run } = question.key;
  const where = `${place.file}:${place.line}${place.function === '' ? '' : `, in ${place.function}`}`;
  const words = command.split(/ (?=--)/).map((part) => `<span>${escapeMarkup(part)}</span>`);
  const rows = [
    ['Answer', `<b>${sentence(answer)}</b>`],
    ['Listen for', `<ul>${mentions.map((mention) => `<li>${sentence(mention)}</li>`).join('')}</ul>`],
    ['The line', `${escapeMarkup(where)}${renderChange(run.change)}`],
    ['Found by', `The test “${sentence(rule)}”, in its check of <b>${sentence(property)}</b>.`],
    ...(report === undefined ? [] : [['Its message', escapeMarkup(report)]]),
    // The examiner has the sheet, so the key does not repeat the steps that are printed there.
    ...(question.kind === 'why' && story !== undefined
      ? [['The run', renderPaperSentences(story) + renderDetails(givens)]]
      : []),
    ['Command', `<code class="repeat">${words.join(' ')}</code>`],
  ];
  return `<section>${renderHeading(question, index)}\
<dl>${rows.map(([label, value]) => `<dt>${label}</dt><dd>${value}</dd>`).join('')}</dl></section>`;
}

function renderChange({ before, after }: LineChange): string {
  const line = (code: string): string => code.replace(/\s*\n\s*/g, ' ').trim();
  return `<div class="story change">${renderCodeLine('original', line(before))}\
${renderCodeLine('changed', line(after) || '// removed')}</div>`;
}
