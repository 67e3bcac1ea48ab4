import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import type { Extension } from '@codemirror/state';
import { EditorView } from '@codemirror/view';

import { CODE_KINDS } from './code-kinds';

/** It is translucent, because the selection is drawn below it. */
const ACTIVE_LINE = 'color-mix(in srgb, var(--ink) 5%, transparent)';

/** The colours are the variables of `harness/theme/tokens.ts`. */
const LOOK = EditorView.theme({
  '&': { height: '100%', color: 'var(--ink)', backgroundColor: 'var(--card)', fontSize: '0.875rem' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '1.35' },
  '.cm-content': { caretColor: 'var(--ink)' },
  '.cm-cursor': { borderLeftColor: 'var(--ink)' },
  '.cm-gutters': { color: 'var(--soft)', backgroundColor: 'var(--card)', border: 'none' },
  '.cm-activeLine': { backgroundColor: ACTIVE_LINE },
  '.cm-line.marked-line': {
    '--mark': 'var(--red)',
    backgroundColor: 'color-mix(in srgb, var(--mark) 12%, transparent)',
    boxShadow: 'inset 3px 0 var(--mark)',
  },
  '.cm-line.guess': { '--mark': 'var(--yellow)' },
  '.cm-line.guess::after': { content: '"  ← a guess"', color: 'var(--soft)' },
  '.cm-activeLineGutter': { color: 'var(--ink)', backgroundColor: ACTIVE_LINE },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
    background: 'color-mix(in srgb, var(--blue) 18%, transparent)',
  },
  '.cm-panels, .cm-tooltip': {
    color: 'var(--ink)',
    backgroundColor: 'var(--stage)',
    border: '1px solid var(--line)',
  },
  '.cm-tooltip-autocomplete > ul > li[aria-selected]': { color: 'var(--on)', backgroundColor: 'var(--blue)' },
});

const COLORS = HighlightStyle.define(CODE_KINDS.map(({ kind, tags }) => ({ tag: tags, color: `var(--code-${kind})` })));

export const EDITOR_THEME: Extension = [LOOK, syntaxHighlighting(COLORS)];
