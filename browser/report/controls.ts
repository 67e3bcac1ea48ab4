import { byId } from './element';

/**
 * Calls `show` with the index of an event when the reader asks for a step of a story in the trace. For a fault without
 * an event, it also passes the index of the fault.
 */
export function onStoryEvent(parent: HTMLElement, show: (index: number, fault?: number) => void): void {
  parent.addEventListener('click', ({ target }) => {
    const { event, fault } = (target as HTMLElement).dataset;
    if (event !== undefined) show(Number(event), fault === undefined ? undefined : Number(fault));
  });
}

/** Enables the tabs beside the picture, with their standard keyboard controls (WAI-ARIA Authoring Practices, Tabs). */
export function enableTabs(): void {
  const tabs = [...document.querySelectorAll<HTMLElement>('[role="tab"]')];
  const show = (chosen: HTMLElement): void => {
    for (const tab of tabs) {
      tab.setAttribute('aria-selected', String(tab === chosen));
      tab.tabIndex = tab === chosen ? 0 : -1;
      byId(tab.getAttribute('aria-controls')!).hidden = tab !== chosen;
    }
  };
  tabs.forEach((tab, i) => {
    tab.addEventListener('click', () => show(tab));
    tab.addEventListener('keydown', ({ key }) => {
      const step = key === 'ArrowRight' ? 1 : key === 'ArrowLeft' ? -1 : 0;
      if (step === 0) return;
      const next = tabs[(i + step + tabs.length) % tabs.length]!;
      show(next);
      next.focus();
    });
  });
  show(tabs[0]!);
}
