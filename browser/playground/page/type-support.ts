import {
  type Completion,
  type CompletionContext,
  type CompletionResult,
  autocompletion,
  insertCompletionText,
  pickedCompletion,
} from '@codemirror/autocomplete';
import { localCompletionSource } from '@codemirror/lang-javascript';
import { type Diagnostic, linter } from '@codemirror/lint';
import { type Extension, StateEffect, type StateEffectType } from '@codemirror/state';
import { EditorView, closeHoverTooltips, hoverTooltip, tooltips } from '@codemirror/view';
import { element } from '#browser/report/element';

import type { CompletionName } from '../types/messages';
import type { TypeChecker } from './type-checker';

export interface TypeSource {
  /** `undefined` until the compiler is loaded. */
  checker(): TypeChecker | undefined;
  /** The file in the editor. */
  path(): string;
}

/** Makes the editor ask for the type errors again, although its text has not changed. */
export const CHECK_AGAIN: StateEffectType<null> = StateEffect.define();

const NAME = /[\w$]*$/;

/** Type errors, completion of names, and descriptions of names in the editor. */
export function typeSupport({ checker, path }: TypeSource): Extension {
  async function complete(context: CompletionContext): Promise<CompletionResult | null> {
    const types = checker();
    if (types === undefined) return localCompletionSource(context);
    const from = context.matchBefore(NAME)?.from ?? context.pos;
    const isMember = context.state.sliceDoc(from - 1, from) === '.';
    if (from === context.pos && !isMember && !context.explicit) return null;
    const names = await types.ask('names', path(), context.pos);
    const options = names.map((name) => (name.detail === undefined ? name : withImport(name, { checker, path })));
    return options.length === 0 ? null : { from, options, validFor: /^[\w$]*$/ };
  }

  async function errors(): Promise<readonly Diagnostic[]> {
    const found = await checker()?.ask('errors', path());
    return (found ?? []).map(({ from, to, message }) => {
      return { from, to, message, severity: 'error', renderMessage: (view) => tooltip(view, message) };
    });
  }

  return [
    autocompletion({ override: [complete] }),
    linter(errors, {
      delay: 400,
      needsRefresh: ({ transactions }) =>
        transactions.some(({ effects }) => effects.some((effect) => effect.is(CHECK_AGAIN))),
    }),
    hoverTooltip(async ({ state }, position) => {
      const word = state.wordAt(position);
      const text = word && (await checker()?.ask('describe', path(), position));
      if (!text) return null;
      return { pos: word.from, end: word.to, create: (view) => ({ dom: tooltip(view, text) }) };
    }),
    // Keep tooltips within the editor's width, so that they do not cover the results.
    tooltips({ tooltipSpace: ({ dom }) => ({ ...widthOf(dom), top: 0, bottom: innerHeight }) }),
    EditorView.baseTheme({
      '.description': {
        padding: '0.3rem 0.6rem',
        maxWidth: 'min(36rem, 80vw)',
        whiteSpace: 'pre-wrap',
        overflowWrap: 'anywhere',
      },
    }),
  ];
}

/** A completion that also imports its name. Names that are in scope already are listed before it. */
function withImport(name: CompletionName, { checker, path }: TypeSource): Completion {
  async function apply(view: EditorView, completion: Completion, from: number, to: number): Promise<void> {
    const inserted = insertCompletionText(view.state, name.label, from, to);
    view.dispatch({ ...inserted, annotations: pickedCompletion.of(completion) });
    const [file, before] = [path(), view.state];
    const changes = await checker()!.ask('imports', file, from + name.label.length, name);
    // The student may have typed meanwhile. The edits still fit if the text up to them is the same.
    const end = Math.max(0, ...changes.map((change) => change.to));
    if (path() === file && view.state.sliceDoc(0, end) === before.sliceDoc(0, end)) view.dispatch({ changes });
  }
  return { ...name, boost: -1, apply: (...picked) => void apply(...picked) };
}

function widthOf(dom: HTMLElement): { readonly left: number; readonly right: number } {
  const { left, right } = dom.getBoundingClientRect();
  return { left, right };
}

/** Creates a tooltip. It covers code, so it closes when the mouse moves into it to reach that code. */
function tooltip(view: EditorView, text: string): HTMLElement {
  const dom = element('div', { class: 'description' }, text);
  dom.addEventListener('mousemove', ({ movementX, movementY }) => {
    // Ignore the event if the mouse has not moved: it also fires when a tooltip grows under a resting mouse.
    if (movementX !== 0 || movementY !== 0) view.dispatch({ effects: closeHoverTooltips });
  });
  return dom;
}
