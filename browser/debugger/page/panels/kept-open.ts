/**
 * Remembers which `<details>` elements the user has opened, so that they stay open when the panels are rendered again.
 */
export class KeptOpen {
  private readonly names = new Set<string>();

  constructor(root: HTMLElement) {
    root.addEventListener('click', ({ target }) => {
      const summary = target instanceof Element ? target.closest('summary') : null;
      if (summary === null) return;
      // This handler runs before the browser toggles the `<details>` element, so `open` still has its old value.
      const wasOpen = (summary.parentElement as HTMLDetailsElement).open;
      if (wasOpen) this.names.delete(summary.textContent ?? '');
      else this.names.add(summary.textContent ?? '');
    });
  }

  restore(panel: HTMLElement): void {
    for (const details of panel.querySelectorAll('details')) {
      if (this.names.has(details.querySelector('summary')?.textContent ?? '')) details.open = true;
    }
  }
}
