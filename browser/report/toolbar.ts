import { button, byId, element } from './element';
import { colorOfGroup } from './palette';
import type { TimeZoom } from './time-zoom';
import type { View } from './view';

/** The switches for lanes, messages and events, and the zoom buttons. */
export function fillToolbar(view: View, zoom: TimeZoom, showEnd: () => void): void {
  byId('actors').append(...view.run.report.actors.map((actor) => setSwitch(view, view.hiddenActors, actor)));
  countLanes(view);
  byId('groups').append(
    ...view.groups.map((group) => setSwitch(view, view.hiddenGroups, group, swatch(colorOfGroup(group, view.groups)))),
    diskSwitch(view),
    pastSwitch(view),
  );
  byId('zoom').append(
    axisSwitch(view),
    button('−', { 'aria-label': 'Zoom out' }, () => zoom.zoomBy(2)),
    button('+', { 'aria-label': 'Zoom in' }, () => zoom.zoomBy(0.5)),
    button('Whole run', {}, () => zoom.showAll()),
    button('End of run', {}, showEnd),
  );
}

/** The menu of the lanes says how many are shown, and closes after a click elsewhere. */
function countLanes(view: View): void {
  const menu = byId<HTMLDetailsElement>('lane-menu');
  const show = (): void => {
    byId('lane-count').textContent = `Lanes: ${view.actors.length} of ${view.run.report.actors.length}`;
  };
  view.onChange((change) => change === 'filters' && show());
  show();
  document.addEventListener('pointerdown', ({ target }) => (menu.open &&= menu.contains(target as Node)));
}

/** A button that hides and shows `name`. */
function setSwitch(view: View, hidden: Set<string>, name: string, mark?: HTMLElement): HTMLButtonElement {
  const made = button('', { 'aria-pressed': String(!hidden.has(name)) }, () => {
    if (!hidden.delete(name)) hidden.add(name);
    made.setAttribute('aria-pressed', String(!hidden.has(name)));
    view.changed('filters');
  });
  made.append(...(mark === undefined ? [] : [mark]), name);
  return made;
}

function swatch(color: string): HTMLElement {
  const made = element('span', { class: 'swatch' });
  made.style.background = `var(--${color})`;
  return made;
}

/** The button that switches the axis between virtual time and even spacing. */
function axisSwitch(view: View): HTMLButtonElement {
  const title = 'One event after the other, without idle time; or in virtual time';
  const made = button(
    'evenly spaced',
    { 'aria-pressed': String(view.axis === 'step'), class: 'option', id: 'axis', title },
    () => {
      view.setAxis(view.axis === 'step' ? 'time' : 'step');
      made.setAttribute('aria-pressed', String(view.axis === 'step'));
    },
  );
  return made;
}

function diskSwitch(view: View): HTMLButtonElement {
  const made = button('disk, timers', { 'aria-pressed': String(view.showsDisk), class: 'option', id: 'disk' }, () => {
    view.showsDisk = !view.showsDisk;
    made.setAttribute('aria-pressed', String(view.showsDisk));
    view.changed('filters');
  });
  return made;
}

/** Dims the events on which the selected event cannot depend. */
function pastSwitch(view: View): HTMLButtonElement {
  const made = button(
    'possible causes',
    {
      'aria-pressed': 'false',
      class: 'option',
      id: 'past',
      title: 'Select an event. This dims all events that cannot have influenced it (p)',
    },
    () => {
      view.onlyPast = !view.onlyPast;
      made.setAttribute('aria-pressed', String(view.onlyPast));
      view.changed('filters');
    },
  );
  return made;
}
