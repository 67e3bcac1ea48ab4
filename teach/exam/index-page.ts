import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { frame, linkTo, nameMarkup } from '#teach/class/overview/frame';

import type { SheetOutcome } from './exam-folder';

/**
 * The page that lists everybody, with links to the sheets and the keys.
 * @param scales see `describeScales`
 */
export function indexPage(
  outcomes: readonly SheetOutcome[],
  parts: readonly string[],
  seed: number,
  scales?: string,
): string {
  const warning = scales === undefined ? '' : `<p class="note"><b>${text(scales)}</b></p>`;
  const body = `<header><h1>Exam</h1><p>${text(parts.join(', '))}. The seed is ${seed}; keep it secret.</p>\
<nav>${linkTo('sheets.html', 'All sheets')} ${linkTo('keys.html', 'All keys')}</nav></header>\
<main>${warning}\
<p class="note">Print the sheets on both sides, on A4 or Letter: each student then has one piece of paper.</p>\
<table><thead><tr><th>Student</th><th>Pages</th><th>Questions</th></tr></thead>\
<tbody>${outcomes.map(renderRow).join('\n')}</tbody></table></main>`;
  return frame({ title: 'Exam', body });
}

function renderRow(outcome: SheetOutcome): string {
  const { key, name, team } = outcome.examinee;
  const links = [linkTo(`sheets/${key}.html`, 'sheet'), linkTo(`keys/${key}.html`, 'key')];
  return `<tr><th>${nameMarkup(name)}${team === undefined ? '' : ` in ${nameMarkup(team)}`}<br>\
<code>${text(key)}</code></th><td>${outcome.sheet === undefined ? 'none' : links.join(', ')}</td>\
<td>${renderState(outcome)}</td></tr>`;
}

function renderState({ sheet, problem }: SheetOutcome): string {
  if (problem !== undefined) return `<b>${text(problem)}</b>`;
  if (sheet === undefined) return 'Not prepared, because of <code>--student</code>.';
  const { content } = sheet;
  if (content.kind === 'none') return `None. The sheet says: ${text(content.reason)}`;
  return text([...new Set(content.questions.map(({ part }) => part))].join(', '));
}
