/** The page that the examiner gets. */
import type { ExamQuestion, LineChange } from '#grader/exam/exam';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { sentence } from '#harness/report/story/html/markup';
import { renderCodeLine } from '#harness/report/story/html/render-clue';
import { renderPaperSentences } from '#harness/report/story/html/render-paper';

import { type Addressee, renderPage, withShortTexts } from './paper';
import { QUESTION_POINTS, SHEET_POINTS, type SheetContent, inSheetOrder, renderDetails, renderHeading } from './sheet';

const INSTRUCTIONS =
  'Tick each part that the student says or writes; other words are fine. Give half of its points if it is ' +
  'incomplete or needed a hint. Each test below passes with the student’s code, and fails with the change. Its ' +
  'command repeats the failing run.';

/** The points of the first part of an answer. The other parts share the rest of the question's points equally. */
const FIRST_PART_POINTS = 4;

/** @param commands for each question in the order of the sheet, the command that repeats its run */
export function renderKey(addressee: Addressee, content: SheetContent, commands: readonly string[]): string {
  const shown = withShortTexts(content);
  const body =
    shown.kind === 'none'
      ? `<h2>The sheet has no questions</h2><p class="notice">${sentence(shown.reason)}</p>`
      : `<div class="marking"><p>${INSTRUCTIONS}</p>\
<b>Score: ______ of ${SHEET_POINTS}</b></div>${inSheetOrder(shown)
          .map((question, i) => renderAnswer(question, i, commands[i]!))
          .join('')}`;
  return renderPage('key', addressee, 'TypeKV exam: the key', body);
}

function renderAnswer(question: ExamQuestion, index: number, command: string): string {
  const { answer, place, property, rule, report, story, givens, run } = question.key;
  const where = `${place.file}:${place.line}${place.function === '' ? '' : `, in ${place.function}`}`;
  const words = command.split(/ (?=--)/).map((part) => `<span>${escapeMarkup(part)}</span>`);
  const rows = [
    ['Answer', `<b>${sentence(answer)}</b>`],
    ['Points', renderMarkingScheme(question)],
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

function renderMarkingScheme({ kind, key: { mentions } }: ExamQuestion): string {
  // Many runs can show why a line is there, so the first mention of that question says which answers are right.
  const parts = kind === 'why' ? mentions : ['The answer above.', ...mentions];
  const share = (QUESTION_POINTS - FIRST_PART_POINTS) / (parts.length - 1);
  const items = parts.map(
    (part, i) => `<li><b>${i === 0 ? FIRST_PART_POINTS : share} points:</b> ${sentence(part)}</li>`,
  );
  return `<ul>${items.join('')}</ul>`;
}

function renderChange({ before, after }: LineChange): string {
  const line = (code: string): string => code.replace(/\s*\n\s*/g, ' ').trim();
  return `<div class="story change">${renderCodeLine('original', line(before))}\
${renderCodeLine('changed', line(after) || '// removed')}</div>`;
}
