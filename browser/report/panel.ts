import { actorLabel, isSimulation } from '#harness/report/model/event-data';
import { dropReason } from '#harness/report/model/messages';
import { describeOperation } from '#harness/report/model/operations';
import { describeEvent } from '#harness/report/model/describe-event';
import { type ActorState, type PeerState, splitState, statesAt } from '#harness/report/model/state-at';
import type { TraceValue } from '#harness/trace/vocabulary';
import { END_KINDS } from '#harness/trace/vocabulary';

import { button, byId, element } from './element';
import { oncePerFrame } from './once-per-frame';
import { colorOfRole } from './palette';
import type { View } from './view';

/** The number of listed events before and after the selected one. */
const AROUND = 7;

/** The maximum number of status fields that get a table column. The list of events shows all fields. */
const COLUMNS_MAX = 5;

/** The selected event as text, the states of all actors directly after it, and the events around it. */
export class Panel {
  private readonly panel = byId('moment-panel');
  private readonly live = byId('live');
  /** The fields of the stores' statuses that have a column. */
  private readonly columns: readonly string[];
  private readonly hasRoles: boolean;
  private readonly fillSoon = oncePerFrame(() => this.fill());

  constructor(
    private readonly view: View,
    private readonly select: (index: number | undefined) => void,
  ) {
    this.columns = statusColumns(view);
    this.hasRoles = [...view.run.statusChanges.values()].some(({ role }) => role !== undefined);
    view.onChange((change) => {
      if (change === 'selection' || change === 'filters' || change === 'axis') this.fillSoon();
    });
    this.fill();
  }

  private fill(): void {
    const index = this.view.selected ?? this.view.events.length - 1;
    if (index < 0) return this.panel.replaceChildren(element('p', {}, 'This run has no events.'));
    const hadFocus = this.panel.contains(document.activeElement);
    this.panel.replaceChildren(this.stepper(index), this.now(index), ...this.states(index), ...this.around(index));
    // The button that had the focus is gone.
    if (hadFocus) byId('lanes').focus({ preventScroll: true });
    if (this.view.selected === undefined) return;
    const { actor } = this.view.events[index]!;
    const description = describeEvent(this.view.run, index);
    this.live.textContent = `${actorLabel(actor)} at ${this.view.placeOf(index)}: ${description}`;
  }

  private stepper(index: number): HTMLElement {
    const go = (direction: 1 | -1) => (): void => this.select(this.view.step(index, direction) ?? index);
    return element(
      'div',
      { class: 'stepper' },
      button('← Back', { 'aria-label': 'Back to the previous event' }, go(-1)),
      element('span', { class: 'time' }, `event ${index + 1} of ${this.view.events.length}`),
      button('Next →', { 'aria-label': 'Next event' }, go(1)),
    );
  }

  private now(index: number): HTMLElement {
    const { run, events } = this.view;
    const { actor, kind } = events[index]!;
    const bad = END_KINDS.has(kind) && isSimulation(actor);
    const other = this.view.otherEnd(index);
    return element(
      'div',
      { class: bad ? 'now bad' : 'now' },
      element('span', { class: 'time' }, `${this.view.placeOf(index)} · ${actorLabel(actor)}`),
      element(
        'strong',
        {},
        bad ? `The run ends here: ${run.report.verdict}, ${run.report.property}` : describeEvent(run, index),
      ),
      this.messageDetail(index),
      other === undefined ? undefined : button('Go to the other end', {}, () => this.select(other)),
    );
  }

  private messageDetail(index: number): HTMLElement | undefined {
    const message = this.view.messageOf(index);
    if (message === undefined) return undefined;
    const ends = this.view.run.transmissions
      .filter((transmission) => transmission.message === message)
      .map(({ end, endAt, why }) => {
        if (end === 'received') return `arrived ${this.view.place(endAt)}`;
        return end === 'dropped'
          ? `lost ${this.view.place(endAt)} (${dropReason(why)})`
          : 'in flight when the run ended';
      });
    return element('div', { class: 'detail' }, `Sent ${this.view.place(message.sentAt)}, ${ends.join(', ')}.`);
  }

  private states(index: number): HTMLElement[] {
    const states = statesAt(this.view.run, index).filter((state) => !this.view.hiddenActors.has(state.actor));
    const { actor } = this.view.events[index]!;
    const stores = states.filter(({ kind }) => kind === 'store');
    const clients = states.filter(({ kind }) => kind === 'client');
    const storeHeads = ['', this.hasRoles ? 'role' : 'status', ...this.columns];
    return [
      ...table('After this event', storeHeads, this.rows(stores, actor)),
      ...detailLists(states, actor),
      ...table('Clients', ['', 'operation'], this.rows(clients, actor)),
    ];
  }

  /** @param current the actor of the selected event, whose rows are highlighted */
  private rows(states: readonly ActorState[], current: string): HTMLElement[] {
    const rows: HTMLElement[] = [];
    for (const state of states) {
      const attributes: Record<string, string> = state.actor === current ? { class: 'current' } : {};
      for (const cells of rowsFor(state, this.columns)) rows.push(element('tr', attributes, ...cells));
    }
    return rows;
  }

  private around(index: number): HTMLElement[] {
    const indexes = [...this.towards(index, -1).reverse(), index, ...this.towards(index, 1)];
    const items = indexes.map((i) => {
      const { actor } = this.view.events[i]!;
      const text = describeEvent(this.view.run, i);
      const made = button('', { 'aria-current': String(i === this.view.selected), title: text }, () => this.select(i));
      made.append(
        element('span', { class: 'time' }, this.view.placeOf(i).replace(/ ms|event /, '')),
        element('span', {}, actorLabel(actor)),
        element('span', {}, text),
      );
      return element('li', {}, made);
    });
    return [element('h2', {}, 'Events around it'), element('ol', { class: 'around' }, ...items)];
  }

  private towards(index: number, direction: 1 | -1): number[] {
    const found: number[] = [];
    for (
      let i = this.view.step(index, direction);
      i !== undefined && found.length < AROUND;
      i = this.view.step(i, direction)
    )
      found.push(i);
    return found;
  }
}

function table(title: string, heads: readonly string[], rows: readonly HTMLElement[]): HTMLElement[] {
  if (rows.length === 0) return [];
  const head = element('tr', {}, ...heads.map((name) => element('th', { scope: 'col' }, name)));
  return [element('h2', {}, title), element('table', {}, element('thead', {}, head), element('tbody', {}, ...rows))];
}

/** Lists the internal state of the stores and nodes, beginning with the actor of the selected event. */
function detailLists(states: readonly ActorState[], current: string): HTMLElement[] {
  const stores = states.filter((state) => state.kind === 'store');
  const ordered = [
    ...stores.filter(({ actor }) => actor === current),
    ...stores.filter(({ actor }) => actor !== current),
  ];
  return ordered.flatMap(({ actor, peers }) =>
    peers.flatMap(({ region, span }) => {
      const { details } = splitState(span.condition === 'up' ? span.status : {});
      if (details.length === 0) return [];
      const items = details.flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, String(value))]);
      const title = `Internal state of ${actor}${region === undefined ? '' : `, region ${region}`}`;
      return [element('h2', {}, title), element('dl', { class: 'details' }, ...items)];
    }),
  );
}

/** The table rows for an actor, as lists of cells: one row for a client, or one row per peer for a store. */
function rowsFor(state: ActorState, columns: readonly string[]): HTMLElement[][] {
  if (state.kind === 'client') return [[cell(state.actor), operationCell(state)]];
  return state.peers.map((peer, i) => [cell(i === 0 ? state.actor : ''), ...peerCells(peer, columns)]);
}

function peerCells({ region, span: { condition, status } }: PeerState, columns: readonly string[]): HTMLElement[] {
  const name = region === undefined ? '' : `r${region} `;
  if (condition !== 'up')
    return [cell(element('span', { class: 'role role-down' }, `${name}${condition}`)), ...columns.map(() => cell(''))];
  const role = element('span', { class: `role role-${colorOfRole(status.role)}` }, `${name}${status.role ?? 'up'}`);
  return [cell(role), ...columns.map((column) => cell(printStatusValue(column, status[column])))];
}

/** The status fields that occur in this run, except role and region. The usual fields come first. */
function statusColumns({ run }: View): string[] {
  const fields = new Set([...run.statusChanges.values()].flatMap((changes) => Object.keys(splitState(changes).fields)));
  const usual = ['term', 'commit', 'applied', 'leader'];
  const others = [...fields].filter((name) => !usual.includes(name) && name !== 'role' && name !== 'region');
  return [...usual.filter((name) => fields.has(name)), ...others].slice(0, COLUMNS_MAX);
}

/** A leader of 0 means no leader. */
function printStatusValue(name: string, value: TraceValue): string {
  return value === undefined || (name === 'leader' && value === 0) ? '' : String(value);
}

function cell(content: string | Node): HTMLElement {
  return element('td', {}, content);
}

/** The table cell with a client's operations in flight, or else with its last operation. */
function operationCell({ open, last }: Extract<ActorState, { kind: 'client' }>): HTMLElement {
  if (open.length > 0) return cell(open.map(({ what }) => `${what} …`).join(', '));
  if (last === undefined) return cell('none yet');
  return element('td', last.illegal ? { class: 'illegal' } : {}, `idle; last ${describeOperation(last)}`);
}
