/** A moment of a run as a story of one step, so that it is drawn like a figure of a lesson. */
import type { Moment, StepEvent, StoreState } from '#cli/debug/messages';
import { isClientActor } from '#harness/report/model/event-data';
import { describeOperation, operationsOf } from '#harness/report/model/operations';
import { unsyncedCalls } from '#harness/report/model/unsynced-calls';
import { isNew } from '#harness/report/story/boxes';
import { bundleMessages } from '#harness/report/story/routes';
import {
  ACTORS_MAX,
  type Actor,
  type ActorState,
  type Cell,
  MESSAGES_MAX,
  type Story,
  type StoryMessage,
} from '#harness/report/story/story';
import { messageDetail } from '#harness/trace/facts';
import { describeFileCall } from '#harness/trace/print-file-call';
import { ofKind } from '#harness/trace/trace';

import { withDescriptions } from '../described';
import { CELLS_MAX, type LogWindow, dataBox, head, raftBox } from './store-boxes';
import { firstAfter } from '../trace-steps';

const SCHEDULER = 'scheduler';

export interface MomentShown {
  readonly moment: Pick<Moment, 'step' | 'stores' | 'before'> & Partial<Pick<Moment, 'names'>>;
  readonly trace: readonly StepEvent[];
  /** The names of all actors of the run. */
  readonly actors: readonly string[];
  /** `undefined` if the run has no Raft. */
  readonly window: LogWindow | undefined;
}

/** The actors begin with their state before the last event, so the picture highlights what this event has changed. */
export function momentStory(shown: MomentShown): Story {
  const { moment, trace } = shown;
  const boxesNow = boxesAfter(moment.step, moment.stores, shown);
  const boxesBefore = moment.before.length === 0 ? boxesNow : boxesAfter(moment.step - 1, moment.before, shown);

  const actors: Actor[] = [];
  const boxesOfStep = new Map<string, ActorState>();
  for (const [name, now] of boxesNow) {
    const before = boxesBefore.get(name) ?? now;
    const kind = isClientActor(name) || isScheduler(name, shown) ? 'client' : 'machine';
    actors.push({ name, kind, state: withCounts(withRowsOf(now, before)) });
    boxesOfStep.set(name, shortened(now, before));
  }
  const step = { say: '', state: Object.fromEntries(boxesOfStep), messages: messagesAt(trace, moment.step) };
  return { actors, steps: [step] };
}

/** Removes the rows that a box no longer has. A story would keep them, with their old cells. */
function withRowsOf(now: ActorState, before: ActorState): ActorState {
  const rows = Object.entries(before.rows ?? {}).filter(([label]) => now.rows?.[label] !== undefined);
  return { ...before, rows: Object.fromEntries(rows) };
}

/** The box of each actor after a step, by its name. `stores` are the states of the stores after that step. */
function boxesAfter(step: number, stores: readonly StoreState[], shown: MomentShown): Map<string, ActorState> {
  const { trace, actors, window } = shown;
  const events = trace.slice(0, firstAfter(trace, step));
  const boxes = new Map<string, ActorState>();

  // A crowd of clients gets no boxes. The labels of their messages then name them.
  const clients = actors.filter(isClientActor);
  if (clients.length <= ACTORS_MAX) for (const name of clients) boxes.set(name, clientBox(name, events));

  const described = window === undefined ? withDescriptions(stores, trace, step) : stores;
  for (const store of described) {
    const box = isScheduler(store.actor, shown) ? head(store, '') : storeBox(store, events, window);
    boxes.set(store.actor, box);
  }
  return boxes;
}

/** A lab may have its own node with the scheduler's name. Such a node is drawn like any other. */
function isScheduler(actor: string, { moment }: MomentShown): boolean {
  const ownNodes = [...(moment.names?.values() ?? [])];
  return actor === SCHEDULER && !ownNodes.includes(actor);
}

function storeBox(store: StoreState, events: readonly StepEvent[], window: LogWindow | undefined): ActorState {
  const { actor } = store;
  const box = window === undefined ? dataBox(store, fileCells(actor, events)) : raftBox(store, window);
  return { ...box, detail: [box.detail, store.cuts].filter(Boolean).join(', ') };
}

function fileCells(actor: string, events: readonly StepEvent[]): Cell[] | undefined {
  const own = events.filter((event) => event.actor === actor);
  if (!own.some(({ kind }) => kind === 'file')) return undefined;
  const { unsynced, inFlight } = unsyncedCalls(own);
  const cells = [
    ...unsynced.map((call): Cell => ({ text: describeFileCall(call), note: 'not synced', is: 'pending' })),
    ...inFlight.map((call): Cell => ({ text: describeFileCall(call), note: 'in flight', is: 'pending' })),
  ];
  return cells.length === 0 ? [{ text: 'all synced', is: 'safe' }] : cells;
}

/** A client's box shows its latest operation. */
function clientBox(name: string, events: readonly StepEvent[]): ActorState {
  const begin = events.findLastIndex(({ actor, kind }) => actor === name && kind === 'invoke');
  const own = begin === -1 ? [] : events.slice(begin).filter(({ actor }) => actor === name);
  const operations = operationsOf({ events: own });
  return { rows: { '': operations.map((operation) => ({ text: describeOperation(operation) })) } };
}

/** Cuts each long row down to `CELLS_MAX` cells. */
function shortened(state: ActorState, before: ActorState): ActorState {
  const rows = new Map<string, readonly Cell[]>();
  for (const [label, cells] of Object.entries(state.rows ?? {})) {
    const cellsBefore = before.rows?.[label] ?? [];
    rows.set(label, shortenedRow(cells, cellsBefore));
  }
  return { ...state, rows: Object.fromEntries(rows) };
}

/** Prefers new cells, and then pending ones. The kept cells stay in their order, and a last cell counts the others. */
function shortenedRow(cells: readonly Cell[], cellsBefore: readonly Cell[]): readonly Cell[] {
  if (cells.length <= CELLS_MAX) return cells;
  const oldByText = new Map(cellsBefore.map((cell) => [cell.text, [cell]]));
  const newCells = cells.filter((cell) => isNew(cell, oldByText.get(cell.text)));
  const byImportance = new Set([...newCells, ...cells.filter(isPending), ...cells]);
  const kept = [...byImportance].slice(0, CELLS_MAX - 1);
  return [...cells.filter((cell) => kept.includes(cell)), countCell(cells)];
}

function countCell({ length }: readonly Cell[]): Cell {
  return { text: `${length - (CELLS_MAX - 1)} more` };
}

/** Adds the count of `shortened` to the long rows of an earlier state, so that an equal count is not highlighted. */
function withCounts(state: ActorState): ActorState {
  const long = Object.entries(state.rows ?? {}).filter(([, cells]) => cells.length > CELLS_MAX);
  const counted = long.map(([label, cells]) => [label, [...cells, countCell(cells)]] as const);
  return { ...state, rows: { ...state.rows, ...Object.fromEntries(counted) } };
}

function isPending({ is }: Cell): boolean {
  return is === 'pending';
}

/** The first messages that arrive, leave or are lost in a step. The panel "State" lists all of them. */
function messagesAt(trace: readonly StepEvent[], step: number): StoryMessage[] {
  const past = trace.slice(0, firstAfter(trace, step));
  const eventsOfStep = ofKind(past.slice(firstAfter(trace, step - 1)), 'send', 'receive', 'drop');
  const messageNumbers = new Set(eventsOfStep.map(({ data }) => data.message));
  const sends = ofKind(past, 'send');

  const messages: StoryMessage[] = [];
  let leftOut = 0;
  for (const number of messageNumbers) {
    const sent = sends.findLast(({ data }) => data.message === number);
    if (sent === undefined) continue;
    const label = [sent.data.type, messageDetail(sent.data)].filter(Boolean).join(': ');
    const isLost = eventsOfStep.some(({ kind, data }) => kind === 'drop' && data.message === number);
    const message: StoryMessage = { from: sent.actor, to: sent.data.to, label, is: isLost ? 'lost' : undefined };
    // The picture draws a bundle of messages as one arrow, and has room for only a few arrows.
    if (leftOut > 0 || bundleMessages([...messages, message]).length > MESSAGES_MAX) leftOut++;
    else messages.push(message);
  }
  if (leftOut === 0) return messages;
  // Messages with the same label may share an arrow, so all of them get the count.
  const last = messages.at(-1)!.label;
  return messages.map((one) => (one.label === last ? { ...one, label: `(${leftOut} more in State) ${last}` } : one));
}
