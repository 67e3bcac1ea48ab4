/** The two pages that a student gets. They use no `key` of a question, and not the seed, which would give the keys. */
import type { Details, ExamQuestion, ExamWithQuestions, Listing } from '#grader/exam/exam';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { sentence } from '#harness/report/story/html/markup';
import { renderCodeLine } from '#harness/report/story/html/render-clue';
import { renderPaperStory } from '#harness/report/story/html/render-paper';

import { type Addressee, renderPage, withShortTexts } from './paper';

/** The questions for a student, or the sentences that say why there are none. */
export type SheetContent = ExamWithQuestions | { readonly kind: 'none'; readonly reason: string };

const TITLES: Readonly<Record<ExamQuestion['kind'], string>> = {
  next: 'What happens next?',
  why: 'Why is this line there?',
  bug: 'Find the bug',
};

const INSTRUCTIONS =
  'These three questions are about your own code, which is shown without its comments. Answer every part of a ' +
  'question, because each part has its own points. Three or four sentences per question are enough.';

/** All questions have the same points, so that all sheets have the same highest score. */
export const QUESTION_POINTS = 10;
export const SHEET_POINTS = 3 * QUESTION_POINTS;

/** The questions in the order of the sheet. "Find the bug" has both a story and code, so it gets the second page. */
export function inSheetOrder({ questions: [next, bug, why] }: ExamWithQuestions): readonly ExamQuestion[] {
  return [next, why, bug];
}

/** @param index the position of the question on the sheet, from 0 */
export function renderHeading({ kind, part }: ExamQuestion, index: number): string {
  return `<h2>${index + 1}. ${TITLES[kind]} <small>${escapeMarkup(part)}, ${QUESTION_POINTS} points</small></h2>`;
}

/** A sheet without questions has two pages, too, so that each sheet of a class begins on its own piece of paper. */
export function renderSheet(addressee: Addressee, content: SheetContent): string {
  const pages = content.kind === 'none' ? noticePages(content.reason) : questionPages(withShortTexts(content));
  return pages.map((page, i) => renderPage('sheet', addressee, `TypeKV exam, page ${i + 1} of 2`, page)).join('\n');
}

function noticePages(reason: string): readonly string[] {
  const notice = `<h2>This sheet has no questions</h2><p class="notice">${sentence(withShortTexts(reason))}</p>`;
  return [notice, '<p>This page is empty.</p>'];
}

function questionPages(exam: ExamWithQuestions): readonly string[] {
  const [first, second, third] = inSheetOrder(exam).map(renderQuestion);
  return [`<p>${INSTRUCTIONS}</p>${first}${second}`, third!];
}

function renderQuestion(question: ExamQuestion, index: number): string {
  const story = question.kind === 'why' ? '' : renderPaperStory(question.story, question.kind === 'next');
  const code = question.kind === 'next' ? '' : renderListing(question.code);
  const details = [question.kind === 'bug' ? question.givens : undefined, question.details].map(renderDetails).join('');
  return `<section>${renderHeading(question, index)}<p>${sentence(question.ask)}</p>${story}${details}${code}\
<p class="answer">Your answer</p></section>`;
}

export function renderDetails(details: Details | undefined): string {
  if (details === undefined) return '';
  const { title, lines } = details;
  return `<figure class="details"><figcaption>${escapeMarkup(title)}</figcaption>\
${lines.map((line) => `<p>${escapeMarkup(line)}</p>`).join('')}</figure>`;
}

function renderListing({ file, function: name, lines }: Listing): string {
  const rows = lines.map(({ number, text, isMarked }) => renderCodeLine(number ?? '', text, isMarked));
  return `<figure class="listing"><figcaption>${name === '' ? '' : `<code>${escapeMarkup(name)}</code> in `}\
${escapeMarkup(file)}</figcaption><div class="story">${rows.join('')}</div></figure>`;
}
