import { StateEffect, type StateEffectType, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView } from '@codemirror/view';

/** Marks the line that begins at an offset. `undefined` removes the mark. */
export const MARK_LINE: StateEffectType<{ readonly from: number; readonly isGuess: boolean } | undefined> =
  StateEffect.define();

/** The line that a failure points to. An edit removes the mark, because the failure is then about older code. */
export const MARKED_LINE: StateField<DecorationSet> = StateField.define({
  create: () => Decoration.none,
  update(marks, { effects, docChanged }) {
    const effect = effects.find((each) => each.is(MARK_LINE));
    if (effect === undefined) return docChanged ? Decoration.none : marks;
    if (effect.value === undefined) return Decoration.none;
    const { from, isGuess } = effect.value;
    return Decoration.set(Decoration.line({ class: isGuess ? 'marked-line guess' : 'marked-line' }).range(from));
  },
  provide: (field) => EditorView.decorations.from(field),
});
