import { indentWithTab, isolateHistory } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { Annotation, EditorState, type Extension, type StateEffect, type Transaction } from '@codemirror/state';
import { EditorView, keymap } from '@codemirror/view';
import { basicSetup } from 'codemirror';

import { EDITOR_THEME } from './editor-theme';
import type { MarkedLine, Place } from './linked-text';
import { MARKED_LINE, MARK_LINE } from './panes/marked-line';
import { textDifference } from './text-difference';
import type { TypeChecker } from './type-checker';
import { CHECK_AGAIN, typeSupport } from './type-support';

/**
 * Marks a change that the user did not make in this editor. It is not reported as an edit, so it is not saved a second
 * time.
 */
const FROM_OUTSIDE = Annotation.define<true>();

/**
 * Handles typing over a selection of several lines. Chromium would join the lines with an inline style, which the
 * page's content security policy reports as an error.
 */
const TYPE_OVER_LINES = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    const { state } = view;
    const { from, to } = state.selection.main;
    if (inputType !== 'insertText' || data === null || to <= state.doc.lineAt(from).to) return false;
    const insert = (): Transaction =>
      state.update(state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
    // The input handlers come first: a typed bracket encloses the selection.
    const isHandled = state.facet(EditorView.inputHandler).some((handle) => handle(view, from, to, data, insert));
    if (!isHandled) view.dispatch(insert());
    return true;
  },
});

export interface EditorOptions {
  /** Called after each edit of the user. */
  readonly edited: (path: string, text: string) => void;
  readonly run: () => void;
  /** Called when the cursor has moved, or another file is shown. */
  readonly moved: () => void;
}

/** An editor for several files. Each keeps its own history and selection. */
export class Editor {
  path = '';
  private types: TypeChecker | undefined;
  private readonly view: EditorView;
  private readonly states = new Map<string, EditorState>();
  private readonly scrolled = new Map<string, StateEffect<unknown>>();
  private readonly extensions: Extension;
  private readonly moved: () => void;

  /** The editor lives in a shadow root, where it can add styles despite the page's content security policy. */
  constructor(host: HTMLElement, { edited, run, moved }: EditorOptions) {
    this.moved = moved;
    const root = host.attachShadow({ mode: 'open' });
    const runByKey = (): boolean => {
      run();
      // This tells CodeMirror that the key was handled.
      return true;
    };
    this.extensions = [
      keymap.of([{ key: 'Mod-Enter', run: runByKey }, indentWithTab]),
      basicSetup,
      TYPE_OVER_LINES,
      MARKED_LINE,
      EditorView.lineWrapping,
      javascript({ typescript: true }),
      typeSupport({ checker: () => this.types, path: () => this.path }),
      EditorState.tabSize.of(2),
      EditorView.contentAttributes.of({
        'aria-label': 'Code',
        tabindex: '0',
        'aria-description': 'To leave the editor, press Escape, then Tab.',
      }),
      EditorView.updateListener.of(({ transactions, state, selectionSet }) => {
        const isEdit = transactions.some((each) => each.docChanged && each.annotation(FROM_OUTSIDE) === undefined);
        if (isEdit) edited(this.path, state.doc.toString());
        if (selectionSet) moved();
      }),
      EDITOR_THEME,
    ];
    this.view = new EditorView({ parent: root, root });
  }

  get cursor(): Place {
    const { doc, selection } = this.view.state;
    const { number, from } = doc.lineAt(selection.main.head);
    return { path: this.path, line: number, column: selection.main.head - from + 1 };
  }

  /**
   * Shows a file.
   * @param text the file's text, used only if the file has not been opened yet
   */
  open(path: string, text: string): void {
    if (path === this.path) return;
    if (this.path !== '') {
      this.states.set(this.path, this.view.state);
      this.scrolled.set(this.path, this.view.scrollSnapshot());
    }
    this.path = path;
    this.view.setState(this.states.get(path) ?? this.stateOf(text));
    const scrolled = this.scrolled.get(path);
    if (scrolled === undefined) this.view.scrollDOM.scrollTop = 0;
    else this.view.dispatch({ effects: scrolled });
    this.moved();
  }

  /**
   * Changes a file's text from outside of the editor. The user can undo the change.
   * @param before the previous text, used only if the file has not been opened yet
   */
  replace(path: string, before: string, after: string): void {
    const state = path === this.path ? this.view.state : (this.states.get(path) ?? this.stateOf(before));
    const changes = textDifference(state.doc.toString(), after);
    const transaction = state.update({
      changes,
      // Undo must not join this change with an edit that the user made just before.
      annotations: [FROM_OUTSIDE.of(true), isolateHistory.of('full')],
    });
    if (path === this.path) this.view.dispatch(transaction);
    else this.states.set(path, transaction.state);
  }

  /** Drops the text and the history of a deleted file. It must not be the open file. */
  forget(path: string): void {
    this.states.delete(path);
    this.scrolled.delete(path);
  }

  private stateOf(text: string): EditorState {
    return EditorState.create({ doc: text, extensions: this.extensions });
  }

  /** From now on, the editor shows type errors. */
  useTypes(types: TypeChecker): void {
    this.types = types;
    this.checkTypes();
  }

  /** Checks the open file again. Call it when another file changes, because that can change the type errors. */
  checkTypes(): void {
    this.view.dispatch({ effects: CHECK_AGAIN.of(null) });
  }

  /** Moves the cursor and scrolls the code to it, but leaves the focus where it is. `line` and `column` are 1-based. */
  reveal(line: number, column = 1): void {
    const { doc } = this.view.state;
    const { from, to } = doc.line(Math.min(Math.max(line, 1), doc.lines));
    const anchor = Math.min(from + column - 1, to);
    this.view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) });
  }

  /** Marks a line of the open file, and scrolls to it. The cursor stays where it is. */
  mark({ line, isGuess }: MarkedLine): void {
    const { doc } = this.view.state;
    const { from } = doc.line(Math.min(line, doc.lines));
    const scroll = EditorView.scrollIntoView(from, { y: 'center' });
    this.view.dispatch({ effects: [MARK_LINE.of({ from, isGuess }), scroll] });
  }

  unmark(): void {
    const effects = MARK_LINE.of(undefined);
    this.view.dispatch({ effects });
    for (const [path, state] of this.states) this.states.set(path, state.update({ effects }).state);
  }

  /** Like `reveal`, and gives the editor the focus. */
  goTo(line: number, column = 1): void {
    this.reveal(line, column);
    this.view.focus();
    this.view.dom.scrollIntoView({ block: 'nearest' });
  }
}
