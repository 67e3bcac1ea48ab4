import { button, element } from '#browser/report/element';

import type { Mark } from '../marks';
import type { PageSession } from '../session';
import { timeAfter } from '../trace-steps';

/** A list item for a notable step. A click jumps to the step. */
export function markItem(session: PageSession, { step, actor, text, kind }: Mark, isHere: boolean): HTMLElement {
  const made = button('', { 'aria-current': `${isHere}` }, () => session.go(() => step));
  made.append(
    element('span', { class: 'time' }, timeAfter(session.branch.trace, step)),
    element(kind === 'story' ? 'strong' : 'span', {}, actor === 'world' ? '' : actor),
    element('span', kind === 'end' ? { class: 'bad' } : {}, text),
  );
  return element('li', {}, made);
}
