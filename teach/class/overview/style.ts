import { COLORS } from '#harness/report/html/style';

/** The style sheet of the pages of a class, in the colours of the reports. */
export const STYLE = `${COLORS}
* { box-sizing: border-box; }
html { scroll-padding-top: 12px; }
body { margin: 0; background: var(--page); color: var(--text);
  font: 15px/1.45 system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, sans-serif; }
h1, h2, h3, p, ul, figure { margin: 0; }
a { color: var(--accent); text-underline-offset: 0.15em; }
button, input { font: inherit; color: inherit; }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
code, pre { font: 12.5px/1.45 ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace; }
code { overflow-wrap: anywhere; }

header { position: relative; padding: 14px 64px 12px 20px; background: var(--surface);
  border-top: 4px solid var(--accent); border-bottom: 1px solid var(--line); }
h1 { font-size: 22px; font-weight: 650; letter-spacing: -0.01em; overflow-wrap: anywhere; }
header p { color: var(--muted); }
nav { display: flex; flex-wrap: wrap; gap: 2px 18px; margin-top: 6px; }
#theme { position: absolute; top: 14px; right: 20px; padding: 2px 9px; border: 1px solid var(--line);
  border-radius: 6px; background: var(--surface); cursor: pointer; }
main { padding: 4px 20px 40px; }
h2 { margin: 26px 0 8px; font-size: 18px; }
h3 { font-size: 15px; }
.note, .hint { max-width: 90ch; margin-bottom: 10px; padding: 7px 12px; border-left: 3px solid var(--accent);
  border-radius: 0 6px 6px 0; background: var(--accent-soft); }

table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: 5px 14px 5px 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: baseline; }
thead th { color: var(--muted); font-size: 13px; font-weight: 500; }
tbody th { font-weight: 500; }
.wide { overflow-x: auto; }
.wide code { white-space: nowrap; }
.figures td, .figures thead th + th { min-width: 11ch; text-align: right; }
.figures thead th { vertical-align: bottom; }
h3:has(+ .wide > .figures) { margin-top: 20px; }
.points { white-space: nowrap; font-weight: 600; }
.all { color: var(--leader); }

.note { overflow-wrap: anywhere; }
main > .note:first-child { margin-top: 12px; }

.reasons { margin: 2px 0 12px; padding: 0; columns: 560px; column-gap: 28px; list-style: none; }
.reasons li { padding: 2px 0; break-inside: avoid; overflow-wrap: anywhere; }
.reasons code { color: var(--muted); }

.facts th { width: 96px; color: var(--muted); }
.facts td { overflow-wrap: anywhere; }
.facts p { color: var(--muted); }
.facts .used { color: var(--leader); }
.facts .ambiguous { color: var(--bad); }
.late::before { content: 'late '; color: var(--bad); font-weight: 400; }

.tools { display: flex; flex-wrap: wrap; align-items: center; gap: 6px 18px; }
.tools input[type='search'] { width: 220px; max-width: 60vw; padding: 3px 8px; border: 1px solid var(--line);
  border-radius: 6px; background: var(--surface); }
.tools span, .legend { color: var(--muted); }
.legend { margin: 4px 0 6px; font-size: 13px; }
.legend span { display: inline-block; width: 19px; margin-left: 10px; text-align: center; }
.legend span:first-child { margin-left: 0; }
.scroll { max-height: 82vh; overflow: auto; border: 1px solid var(--line); border-radius: 8px;
  background: var(--surface); }
#student-table { table-layout: fixed; width: 1px; border-collapse: separate; border-spacing: 0; font-size: 13.5px; }
col.name { width: 230px; }
col.points, col.part { width: 76px; }
col.types { width: 112px; }
col.test { width: 19px; }
#student-table th, #student-table td { padding: 2px 8px; }
#student-table thead th { position: sticky; top: 0; z-index: 1; background: var(--surface); vertical-align: bottom; }
#student-table th:first-child { position: sticky; left: 0; z-index: 1; background: var(--surface);
  border-right: 1px solid var(--line); }
#student-table thead th:first-child { z-index: 2; }
#student-table tbody th a { display: block; overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
  color: var(--text); text-decoration: none; }
#student-table tbody th a:hover { text-decoration: underline; }
#student-table td { text-align: right; }
#student-table .part { border-left: 1px solid var(--line); }
#student-table td.pass, #student-table td.fail, #student-table td.none { padding: 0; text-align: center; }
#student-table thead .test { padding: 0 0 5px; text-align: center; }
.test a { display: inline-block; max-height: 168px; overflow: hidden; color: var(--muted); font-size: 12px;
  line-height: 19px; text-decoration: none; text-overflow: ellipsis;
  white-space: nowrap; writing-mode: vertical-rl; transform: rotate(180deg); }
.test a:hover { color: var(--accent); }
.pass { color: var(--leader); }
.fail { background: var(--bad-soft); color: var(--bad); }
.fail a { display: block; color: var(--bad); text-decoration: none; }
.fail a:hover { background: var(--bad); color: var(--on-bad); }
.none { color: var(--faint); }
#student-table tbody tr:hover > * { background: var(--accent-soft); }
:root:has(#show-tests:not(:checked)) :is(#student-table :is(.pass, .fail, .none), .test) { display: none; }
.sort button { padding: 0; border: 0; background: none; font-weight: 600; cursor: pointer; white-space: nowrap; }
.sort button::after { content: ' ↕'; color: var(--faint); }
.sort[aria-sort='ascending'] button::after { content: ' ↑'; color: var(--text); }
.sort[aria-sort='descending'] button::after { content: ' ↓'; color: var(--text); }

article { max-width: 110ch; padding: 10px 0; border-bottom: 1px solid var(--line); }
article p { color: var(--muted); }
article ul { margin-top: 4px; padding-left: 20px; }
article li { margin-bottom: 5px; }
article .reason { color: var(--text); overflow-wrap: anywhere; }
article .reason strong { color: var(--bad); }
progress { width: 120px; height: 9px; accent-color: var(--bad); }
summary { cursor: pointer; color: var(--muted); }
.more { margin-top: 10px; }

.places { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); gap: 10px; margin-bottom: 10px; }
figcaption { color: var(--muted); font-size: 13px; overflow-wrap: anywhere; }
pre { margin: 2px 0 0; padding: 8px 10px; overflow: auto; border: 1px solid var(--line); border-radius: 6px;
  background: var(--surface); }
.results td { vertical-align: top; }
.results ul { margin: 6px 0; padding-left: 20px; }
.results .reason { color: var(--bad); }
.results pre { max-width: 110ch; white-space: pre-wrap; overflow-wrap: anywhere; }

@media (max-width: 700px) {
  header { padding-left: 12px; }
  main { padding: 4px 12px 30px; }
  #theme { right: 12px; }
  col.name { width: 128px; }
  .places { grid-template-columns: minmax(0, 1fr); }
  .places figure + figure { margin-bottom: 12px; }
}
`;
