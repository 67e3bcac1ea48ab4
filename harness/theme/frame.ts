import { COPY_SCRIPT } from './copy-button';
import { LOGO } from './logo';
import { THEME_SCRIPT, THEME_SWITCH } from './theme';
import { TOKENS } from './tokens';

export interface TopBar {
  /** The escaped address of the first page. Default: the logo is not a link, because the page stands alone. */
  readonly home?: string;
  /** The markup between the logo and the theme switch. */
  readonly content?: string | undefined;
}

/**
 * The script in the head of every page. It runs before the page is shown, so the page appears in the chosen theme at
 * once. It is plain text, because some pages have no bundle.
 */
export const HEAD_SCRIPT = `'use strict';${THEME_SCRIPT}${COPY_SCRIPT}`;

/** The bar at the top of every page. */
export function topBar({ home, content = '' }: TopBar): string {
  const logo =
    home === undefined ? `<span class="logo">${LOGO}TypeKV</span>` : `<a class="logo" href="${home}">${LOGO}TypeKV</a>`;
  return `<nav class="top" aria-label="TypeKV">${logo}\n${content}${THEME_SWITCH}</nav>`;
}

/**
 * The beginning of every page's style sheet: the tokens, text, links, buttons and the top bar. `--gutter` is the
 * space at the page's sides, so that the logo is above its content.
 */
export const FRAME_STYLE = `${TOKENS}
* { box-sizing: border-box; }
[hidden] { display: none !important; }
html { --top: 56px; --gutter: 20px; -webkit-text-size-adjust: 100%; }
body { margin: 0; background: var(--paper); color: var(--ink); font: 16px/1.5 var(--sans); }
h1, h2, h3 { line-height: 1.15; letter-spacing: -0.02em; }
a { color: var(--blue); text-underline-offset: 3px; }
code, pre, kbd { font-family: var(--mono); }
summary { cursor: pointer; }
:focus-visible { outline: 2px solid var(--blue); outline-offset: 2px; }
:where(button, select, input[type='search'], input[type='text']) { padding: 3px 11px; border: 1px solid var(--edge);
  border-radius: var(--radius-cell); background: var(--card); color: var(--ink); font: inherit; }
:where(button, select) { cursor: pointer; }
:where(button:hover:enabled) { border-color: var(--blue); }
:where(button:disabled, button[aria-disabled='true']) { border-color: var(--line); background: none; color: var(--soft);
  cursor: default; }
button.main { border-color: var(--blue); background: var(--blue); color: var(--on); font-weight: 700; }
dialog { border: 1px solid var(--line); border-radius: var(--radius-card); background: var(--card); color: var(--ink); }
dialog::backdrop { background: rgb(0 0 0 / 0.45); }

.top { display: flex; flex: none; align-items: center; gap: 10px; min-height: var(--top); padding: 0 var(--gutter);
  font-size: 15px; }
.top .logo { display: flex; flex: none; align-items: center; gap: 9px; margin-right: auto; color: var(--ink);
  font-size: 20px; font-weight: 700; letter-spacing: -0.03em; text-decoration: none; }
#theme { display: grid; flex: none; place-items: center; width: 40px; height: 40px; margin-right: -10px; padding: 0;
  border: 0; background: none; color: var(--soft); }
#theme:hover { color: var(--ink); }
.command { display: flex; align-items: baseline; gap: 10px; }
.command code { flex: 1; min-width: 0; white-space: pre-wrap; overflow-wrap: anywhere; }
.command span { display: inline-block; }
.copy { flex: none; padding: 2px 10px; color: var(--soft); font-size: 13px; font-weight: 700; line-height: 1.5; }
.copy:hover { color: var(--ink); }
html:not(.scripted) :is(#theme, .copy) { display: none; }
@media (max-width: 700px) { html { --gutter: 12px; } }
`;
