/** The page replaces its buttons whenever it draws. These functions keep it usable with the keyboard. */
import { byId } from '#browser/report/element';

/** If `draw` removes the button that has the focus, the button in its place gets it. */
export function keepingFocus(draw: () => void): void {
  const focused = document.activeElement!;
  const group = focused.parentElement?.closest('[id]');
  const buttons = (): HTMLElement[] => [...(group?.querySelectorAll<HTMLElement>('button, summary') ?? [])];
  const position = buttons().indexOf(focused as HTMLElement);
  draw();
  if (focused === document.body || document.activeElement !== document.body) return;
  // The focus on an event or a store would select it, so it does not go to another one.
  const successor = buttons()[position];
  (successor?.matches('.happen, .actor') === false ? successor : byId('back')).focus({ preventScroll: true });
}

/** Keys act on the selected event or store, so Tab selects the one that it reaches. */
export function selectOnFocus(button: HTMLElement, isSelected: boolean, select: () => void): void {
  // A click must not draw the page before it is complete, and its focus is not "visible".
  button.addEventListener('focus', () => !isSelected && button.matches(':focus-visible') && select());
}
