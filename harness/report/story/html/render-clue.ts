import {
  type Excerpt,
  type LineClue,
  type Place,
  type ShownClause,
  clauseSentence,
  dedent,
  isDocComment,
  secondMistake,
} from '#harness/report/story/clue';
import type { Comparison } from '#harness/report/story/comparison';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { visibleText } from '#kit/visible-text';

import { classes, inline, spoken } from './markup';
import { renderComparison } from './render-comparison';

const KEYWORDS =
  'async|await|break|case|catch|class|const|continue|else|export|false|finally|for|function|if|let|new|null|of|' +
  'private|return|switch|this|throw|true|try|undefined|while';

/** A comment, a string or a keyword. Strings are matched so that the words in them are not taken for keywords. */
const TOKEN = new RegExp(String.raw`(//.*|^\s*/?\*.*|'[^']*'|"[^"]*"|\x60[^\x60]*\x60|(?<![.\w$])(?:${KEYWORDS})\b)`);

const GUESS = '<b>A guess</b> <span class="story-doubt">can be wrong</span>';

export function renderDifference(comparison: Comparison): string {
  return `<figure ${classes('clue')}><figcaption><b>What the test found</b></figcaption>\
<div class="story-values">${renderComparison(comparison)}</div></figure>`;
}

/** The last lines that the solution has printed. */
export function renderPrinted(lines: readonly string[]): string {
  const text = escapeMarkup(lines.map((line) => visibleText(line)).join('\n'));
  return `<figure ${classes('clue')}><figcaption><b>Printed</b></figcaption>\
<div class="story-values"><pre class="story-printed">${text}</pre></div></figure>`;
}

/** A guess that knows only the function. */
export function renderSuspect({ file, function: name }: Omit<Place, 'line'>): string {
  const what = name === '' ? 'the code' : `<code>${escapeMarkup(name)}</code>`;
  return `<figure ${classes('clue', 'guess')}><figcaption>${GUESS}</figcaption>\
<div class="story-values"><p>Look at ${what} in ${escapeMarkup(file)}.</p></div></figure>`;
}

/** The lines of the solution around a clue, with its claim below the marked line. */
export function renderClue(clue: LineClue | ShownClause): string {
  if (clue.kind === 'clause') return renderClause(clue);
  const { kind, place, caller, excerpt } = clue;
  const title = kind === 'fact' ? '<b>Your code</b>' : GUESS;
  const code = excerpt === undefined ? renderClaim(clue) : renderExcerpt(excerpt, place.line, renderClaim(clue));
  return `<figure ${classes('clue', kind)}><figcaption>${title} ${renderPlace(place)}</figcaption>\
<div class="story-lines">${code}</div>\
${caller === undefined ? '' : `<p class="story-caller">Called by ${renderPlace(caller)}</p>`}</figure>`;
}

function renderClause(clause: ShownClause): string {
  const { place, given, comparison } = clause;
  return `<figure ${classes('clue', 'clause')}><figcaption><b>${inline(clauseSentence(clause))}</b> \
${renderPlace({ ...place, function: '' })}</figcaption><div class="story-values">\
${given === undefined ? '' : `<p>${inline(given)}</p>`}\
${comparison.length === 0 ? '' : renderComparison(comparison)}\
${secondMistake(clause)
  .map((text) => `<p>${inline(text)}</p>`)
  .join('')}</div></figure>`;
}

function renderPlace({ file, line, function: name }: Place): string {
  const location = `<span class="story-place">${escapeMarkup(`${file}:${line}`)}</span>`;
  return name === '' ? location : `<code>${escapeMarkup(name)}</code>, ${location}`;
}

function renderClaim({ claim, step }: LineClue): string {
  const number = step === undefined ? '' : `<span class="story-number">${spoken('Step ')}${step}</span> `;
  return `<p ${classes('claim', 'marked')}>${number}<span>${inline(claim)}</span></p>`;
}

function renderExcerpt({ firstLine, lines }: Excerpt, markedLine: number, claim: string): string {
  const rows = dedent(lines).map((line, i) => {
    const isMarked = firstLine + i === markedLine;
    // A doc comment is folded into one line.
    const isFolded = !isMarked && isDocComment(line);
    if (isFolded && isDocComment(lines[i - 1] ?? '')) return '';
    const shown = isFolded ? line.replace(/\S.*/, '/** … */') : line;
    return renderCodeLine(firstLine + i, shown, isMarked) + (isMarked ? claim : '');
  });
  return rows.join('');
}

/** @param label the number of the line, or a word in its place */
export function renderCodeLine(label: number | string, text: string, isMarked = false): string {
  return `<div ${classes('line', isMarked && 'marked')}><span>${escapeMarkup(String(label))}</span> \
<code>${highlight(text)}</code></div>`;
}

function highlight(line: string): string {
  // `split` puts the matches of the pattern's group at the odd indexes.
  const parts = line.split(TOKEN).map((part, i) => {
    if (i % 2 === 0 || /^['"`]/.test(part)) return escapeMarkup(part);
    return `<span ${classes(/^[a-z]/.test(part) ? 'keyword' : 'comment')}>${escapeMarkup(part)}</span>`;
  });
  return parts.join('');
}
