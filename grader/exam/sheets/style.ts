import { PAPER_STYLE } from '#harness/report/story/html/render-paper';
import { STORY_STYLE } from '#harness/report/story/html/style';
import { FRAME_STYLE } from '#harness/theme/frame';

/** The style sheet of sheets and keys. A page is as wide as A4 and as high as Letter, without their margins. */
export const EXAM_STYLE = `${FRAME_STYLE}${STORY_STYLE}${PAPER_STYLE}
@page { margin: 11mm; }
h1, h2, p, ul, dl, dd, figure { margin: 0; }
.note { max-width: 208mm; margin: 0 auto 16px; padding: 7px 12px; border-left: 3px solid var(--blue);
  background: var(--blue-soft); font-size: 15px; }
.leaf { width: fit-content; margin: 0 auto 20px; padding: 11mm; border: 1px solid var(--line);
  border-radius: var(--radius-card); background: var(--card); }
.page { width: 186mm; height: 254mm; contain: strict; }
.content { display: flex; flex-direction: column; gap: 10px; min-height: 100%; padding: 0 1px 6px; font-size: 13px;
  line-height: 1.35; overflow-wrap: anywhere; zoom: var(--zoom, 1); }
.content code { font-size: 0.9em; }
header { display: flex; align-items: baseline; justify-content: space-between; gap: 16px; padding-bottom: 5px;
  border-bottom: 2px solid var(--ink); }
header p { flex: none; color: var(--soft); }
h1 { font-size: 19px; }
h2 { font-size: 15px; }
:is(h1, h2) small { color: var(--soft); font-size: 12px; font-weight: 400; letter-spacing: 0; }

section { display: flex; flex-direction: column; gap: 6px; }
.sheet section { flex: 1 0 auto; }
.listing { border: 1px solid var(--edge); border-radius: var(--radius-box); }
.listing figcaption { padding: 3px 10px; border-bottom: 1px solid var(--line); color: var(--soft); font-size: 12px; }
.listing .story { display: block; padding: 4px 0; }
.story-line { font-size: 11px; line-height: 13.5px; }
.story-line code { min-width: 0; }
/* The rest of a wrapped line begins to the right of nested code, so that it does not look like a statement. */
.listing .story-line code { padding-left: 10ch; text-indent: -10ch; }
.listing .story-line > span { width: 52px; }
.listing .story-marked { margin-block: 2px; outline: 1.5px solid var(--ink); box-shadow: none; font-weight: 700; }
.listing .story-marked > span { color: var(--ink); }
.listing .story-marked > span::before { content: '▶ '; }
.details { padding-left: 10px; border-left: 2px solid var(--edge); }
.details figcaption { color: var(--soft); font-size: 12px; }
.details p { padding-left: 4ch; font: 11px/13.5px var(--mono); text-indent: -4ch; white-space: pre-wrap; }
/* Handwriting does not shrink with a page that is scaled down, so the box keeps its height on paper. */
.answer { flex: 1 0 calc(40mm / var(--zoom, 1)); padding: 4px 10px; border: 1px dashed var(--edge);
  border-radius: var(--radius-box); color: var(--soft); font-size: 12px; }
.notice { font-size: 16px; }

.key .content { font-size: 12px; }
.marking { display: flex; align-items: end; gap: 24px; }
.marking b { flex: none; font-size: 15px; }
.key section + section { padding-top: 8px; border-top: 1px solid var(--edge); }
.key dl { display: grid; grid-template-columns: 76px minmax(0, 1fr); gap: 4px 10px; }
.key dt { color: var(--soft); }
.key ul { padding: 0; list-style: none; }
.key ul li { padding-left: 16px; text-indent: -16px; }
.key ul li::before { content: ''; display: inline-block; width: 10px; height: 10px; margin-right: 6px;
  border: 1px solid var(--ink); }
.key .story-paper ol { gap: 1px; }
.repeat span { display: inline-block; }
.key .change { display: block; }
.key .change .story-line > span { width: 60px; padding: 0; font-family: var(--sans); text-align: left; }

@media screen and (max-width: 820px) {
  html:not(.measured) .leaf { width: auto; margin-inline: 6px; padding: 12px; }
  html:not(.measured) .page { width: auto; height: auto; contain: none; }
  html:not(.measured) .content { font-size: 15px; zoom: 1; }
  html:not(.measured) .answer { flex-basis: 40mm; }
  html:not(.measured) :is(header, .marking) { flex-wrap: wrap; gap: 2px 16px; }
  html:not(.measured) .key dl { grid-template-columns: minmax(0, 1fr); }
}
@media print {
  body { background: none; }
  .top, .note { display: none; }
  .leaf { margin-bottom: 0; padding: 0; border: 0; background: none; }
  .leaf + .leaf { break-before: page; }
  main:has(#duplex:checked) .leaf::after { content: ''; display: block; height: 1px; break-before: page; }
}
`;
