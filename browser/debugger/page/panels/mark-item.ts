import { button, element } from '#browser/report/element';

import type { Mark } from '../mark';
import type { Session } from '../session';

/** A list item for a notable step. A click jumps to the step. */
export function markItem(session: Session, { step, actor, text, kind }: Mark, isHere: boolean): HTMLElement {
  const made = button('', { 'aria-current': `${isHere}` }, () => session.go(() => step));
  made.append(
    element('span', { class: 'time' }, `${step}`),
    element('span', {}, actor === 'world' ? '' : actor),
    element('span', kind === 'end' || kind === 'cause' ? { class: 'bad' } : {}, text),
  );
  return element('li', {}, made);
}
