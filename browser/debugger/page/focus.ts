/**
 * The page replaces its buttons whenever it draws. If `draw` removes the button that has the focus, its successor gets
 * it. If there is none, the element around it does, where Enter and Space press nothing by surprise.
 */
export function keepingFocus(draw: () => void): void {
  const focused = document.activeElement!;
  const group = focused.parentElement?.closest<HTMLElement>('[id]');
  const twins = (): HTMLElement[] =>
    [...(group?.querySelectorAll<HTMLElement>('button, summary') ?? [])].filter(
      ({ textContent }) => textContent === focused.textContent,
    );
  const position = twins().indexOf(focused as HTMLElement);
  draw();
  if (!group || document.activeElement !== document.body) return;
  focusOn(twins()[position] ?? group);
}

/** Also works for an element that Tab does not reach. */
export function focusOn(target: HTMLElement): void {
  if (target.tabIndex < 0) target.tabIndex = -1;
  target.focus({ preventScroll: true });
}
