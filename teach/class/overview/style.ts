import { FRAME_STYLE } from '#harness/theme/frame';

/** The style sheet of the pages of a class. */
export const STYLE = `${FRAME_STYLE}
html { scroll-padding-top: 12px; }
body { font-size: 15px; line-height: 1.45; }
h1, h2, h3, p, ul, figure { margin: 0; }
code, pre { font-size: 12.5px; }
code { overflow-wrap: anywhere; }

header { padding: 10px var(--gutter) 14px; border-bottom: 1px solid var(--line); }
h1 { margin-bottom: 6px; font-size: 30px; overflow-wrap: anywhere; }
header p { color: var(--soft); }
header nav { display: flex; flex-wrap: wrap; gap: 2px 18px; margin-top: 6px; }
main { padding: 4px var(--gutter) 40px; }
h2 { margin: 26px 0 8px; font-size: 21px; }
h3 { font-size: 15px; }
.note, .hint { max-width: 90ch; margin-bottom: 10px; padding: 7px 12px; border-left: 3px solid var(--blue);
  border-radius: 0 6px 6px 0; background: var(--blue-soft); }

table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: 5px 14px 5px 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: baseline; }
thead th { color: var(--soft); font-size: 13px; font-weight: 500; }
tbody th { font-weight: 500; }
.wide { overflow-x: auto; }
.wide code { white-space: nowrap; }
.figures td, .figures thead th + th { min-width: 11ch; text-align: right; }
.figures thead th { vertical-align: bottom; }
h3:has(+ .wide > .figures) { margin-top: 20px; }
.points { white-space: nowrap; font-weight: 600; }
.all { color: var(--green); }

.note { overflow-wrap: anywhere; }
main > .note:first-child { margin-top: 12px; }

.reasons { margin: 2px 0 12px; padding: 0; columns: 560px; column-gap: 28px; list-style: none; }
.reasons li { padding: 2px 0; break-inside: avoid; overflow-wrap: anywhere; }
.reasons code { color: var(--soft); }

.facts th { width: 96px; color: var(--soft); }
.facts td { overflow-wrap: anywhere; }
.facts p { color: var(--soft); }
.facts .used { color: var(--green); }
.facts .ambiguous { color: var(--red); }
.late::before { content: 'late '; color: var(--red); font-weight: 400; }

.tools { display: flex; flex-wrap: wrap; align-items: center; gap: 6px 18px; }
.tools input[type='search'] { width: 220px; max-width: 60vw; }
.tools span, .legend { color: var(--soft); }
.legend { margin: 4px 0 6px; font-size: 13px; }
.legend span { display: inline-block; width: 19px; margin-left: 10px; text-align: center; }
.legend span:first-child { margin-left: 0; }
.scroll { max-height: 82vh; overflow: auto; border: 1px solid var(--line); border-radius: 8px;
  background: var(--card); }
#student-table { table-layout: fixed; width: 1px; border-collapse: separate; border-spacing: 0; font-size: 13.5px; }
col.name { width: 230px; }
col.points, col.part { width: 76px; }
col.types { width: 112px; }
col.test { width: 19px; }
#student-table th, #student-table td { padding: 2px 8px; }
#student-table thead th { position: sticky; top: 0; z-index: 1; background: var(--card); vertical-align: bottom; }
#student-table th:first-child { position: sticky; left: 0; z-index: 1; background: var(--card);
  border-right: 1px solid var(--line); }
#student-table thead th:first-child { z-index: 2; }
#student-table tbody th a { display: block; overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
  color: var(--ink); text-decoration: none; }
#student-table tbody th a:hover { text-decoration: underline; }
#student-table td { text-align: right; }
#student-table .part { border-left: 1px solid var(--line); }
#student-table td.pass, #student-table td.fail, #student-table td.none { padding: 0; text-align: center; }
#student-table thead .test { padding: 0 0 5px; text-align: center; }
.test > * { display: inline-block; max-height: 168px; overflow: hidden; color: var(--soft); font-size: 12px;
  line-height: 19px; text-overflow: ellipsis;
  white-space: nowrap; writing-mode: vertical-rl; transform: rotate(180deg); }
.test a:hover { color: var(--blue); }
.pass { color: var(--green); }
.fail { background: var(--red-soft); color: var(--red); }
.fail a { display: block; color: var(--red); text-decoration: none; }
.fail a:hover { background: var(--red); color: var(--on); }
.none { color: var(--edge); }
#student-table tbody tr:hover > * { background: var(--blue-soft); }
:root:has(#show-tests:not(:checked)) :is(#student-table :is(.pass, .fail, .none), .test) { display: none; }
.sort button { padding: 0; border: 0; background: none; font-weight: 600; cursor: pointer; white-space: nowrap; }
.sort button::after { content: ' ↕'; color: var(--edge); }
.sort[aria-sort='ascending'] button::after { content: ' ↑'; color: var(--ink); }
.sort[aria-sort='descending'] button::after { content: ' ↓'; color: var(--ink); }

article { max-width: 110ch; padding: 10px 0; border-bottom: 1px solid var(--line); }
article p { color: var(--soft); }
article ul { margin-top: 4px; padding-left: 20px; }
article li { margin-bottom: 5px; }
article .reason { color: var(--ink); overflow-wrap: anywhere; }
article .reason strong { color: var(--red); }
progress { width: 120px; height: 9px; accent-color: var(--red); }
summary { color: var(--soft); }
.more { margin-top: 10px; }

.places { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); gap: 10px; margin-bottom: 10px; }
figcaption { color: var(--soft); font-size: 13px; overflow-wrap: anywhere; }
pre { margin: 2px 0 0; padding: 8px 10px; overflow: auto; border: 1px solid var(--line); border-radius: 6px;
  background: var(--card); }
.results tr:target { background: var(--blue-soft); }
.results td { vertical-align: top; }
.results ul { margin: 6px 0; padding-left: 20px; }
.results .reason { color: var(--red); }
.results pre { max-width: 110ch; white-space: pre-wrap; overflow-wrap: anywhere; }

@media (max-width: 700px) {
  h1 { font-size: 23px; }
  col.name { width: 128px; }
  .places { grid-template-columns: minmax(0, 1fr); }
  .places figure + figure { margin-bottom: 12px; }
}
`;
