import { button, element } from '#browser/report/element';
import { withNames } from '#harness/trace/renamed';
import type { Decision } from '#harness/simulation/decisions/decision';

import { differencesOf } from '../compare';
import type { Mark } from '../marks';
import type { PageSession } from '../session';
import { timeAfter } from '../trace-steps';
import { markItem } from './mark-item';

/** The maximum number of marks in the list. In a long run, those around the current step are shown. */
const MARKS_MAX = 300;
const DIFFERENCES_MAX = 40;

/**
 * The panel that lists the branches (variants of the run) with the user's decisions, and the notable steps of the
 * current branch.
 */
export function stepPanel(session: PageSession, marks: readonly Mark[]): readonly HTMLElement[] {
  const { branches, branch, step } = session;
  const here = marks.findLastIndex((mark) => mark.step <= step);
  const shown = marks.slice(Math.max(0, here - MARKS_MAX / 2), Math.max(0, here) + MARKS_MAX / 2);
  return [
    element('h2', {}, 'Important events'),
    element('ol', { class: 'marks' }, ...shown.map((mark) => markItem(session, mark, mark === marks[here]))),
    element('h2', {}, 'Branches'),
    element(
      'div',
      { class: 'branches' },
      ...branches.map((one) =>
        button(
          `${one.name}${one.end === undefined ? '' : `: ${one.end.verdict}`}`,
          { 'aria-current': `${one === branch}` },
          () => session.switchTo(one),
        ),
      ),
    ),
    ...comparison(session),
    element('h2', {}, 'Decisions of this branch'),
    branch.decisions.length === 0
      ? element('p', { class: 'muted' }, 'None: the earliest event always happens next.')
      : element(
          'ol',
          { class: 'marks' },
          ...branch.decisions.map((decision) => {
            const made = button('', { 'aria-current': `${decision.step === step}` }, () =>
              session.go(() => decision.step),
            );
            made.append(
              element('span', { class: 'time' }, timeAfter(branch.trace, decision.step)),
              element('span', {}, decision.do),
              element('span', {}, withNames(objectOf(decision), session.moment.names)),
            );
            return element('li', {}, made);
          }),
        ),
  ];
}

/** Shows how the stores' states differ from those of the parent branch at the same step. */
function comparison({ branch, branches, step, actor }: PageSession): readonly HTMLElement[] {
  const other = branches.find(({ name }) => name === branch.from) ?? branches.find((one) => one !== branch);
  if (other === undefined) return [];
  const differences = differencesOf(
    { trace: branch.trace, step },
    { trace: other.trace, step: Math.min(step, other.steps) },
  );
  const title = element('h2', {}, `Compared with “${other.name}” at ${timeAfter(other.trace, step)}`);
  if (differences.length === 0)
    return [title, element('p', { class: 'muted' }, `The states of all ${actor}s are equal.`)];
  const heads = ['', 'here', 'there', 'since'].map((name) => element('th', { scope: 'col' }, name));
  const rows = differences
    .slice(0, DIFFERENCES_MAX)
    .map(({ owner, field, here, there, since }) =>
      element(
        'tr',
        {},
        ...[`${owner}: ${field}`, here, there, timeAfter(branch.trace, since)].map((text) => element('td', {}, text)),
      ),
    );
  return [
    title,
    element('table', {}, element('thead', {}, element('tr', {}, ...heads)), element('tbody', {}, ...rows)),
  ];
}

function objectOf(decision: Decision): string {
  if ('event' in decision) return decision.event;
  if ('store' in decision) return `store ${decision.store}`;
  return 'from' in decision ? `store ${decision.from} → store ${decision.to}` : '';
}
