import { button, element } from '#browser/report/element';

/**
 * Shows a page of the site on top of the task. The task keeps its scroll position, the code stays in view, and a grade
 * keeps running.
 */
export class LessonReader {
  readonly pane = element('div', { class: 'reader', hidden: '' });
  /** The link that gets the focus back. */
  private opener: HTMLElement | undefined;

  open(link: HTMLAnchorElement): void {
    const back = button('← Back to the task', {}, () => this.close());
    const inTab = element('a', { href: link.href, target: '_blank' }, 'Open in a new tab');
    // `site.js` recognizes the frame by its name, and hides the page's top bar.
    const frame = element('iframe', { src: link.href, name: 'typekv-lesson', title: 'Lesson' });
    this.pane.replaceChildren(element('div', { class: 'task-head' }, back, inTab), frame);
    this.pane.hidden = false;
    this.opener = link;
    back.focus();
  }

  close(): void {
    const hadFocus = this.pane.contains(document.activeElement);
    this.pane.hidden = true;
    this.pane.replaceChildren();
    if (hadFocus) this.opener?.focus({ preventScroll: true });
  }
}
