/** A moment of a run as a story of one step, so that it is drawn like a figure of a lesson. */
import type { Moment, StepEvent, StoreState } from '#cli/debug/messages';
import { isClientActor } from '#harness/report/model/event-data';
import { describeOperation, operationsOf } from '#harness/report/model/operations';
import { unsyncedCalls } from '#harness/report/model/unsynced-calls';
import { isNew } from '#harness/story/boxes';
import { bundleMessages } from '#harness/story/routes';
import {
  ACTORS_MAX,
  type Actor,
  type ActorState,
  type Cell,
  MESSAGES_MAX,
  type Story,
  type StoryMessage,
} from '#harness/story/story';
import { describeFileCall } from '#harness/trace/print-file-call';
import { messageDetail } from '#harness/trace/facts';
import { ofKind } from '#harness/trace/trace';

import { withDescriptions } from '../described';
import { CELLS_MAX, type LogWindow, dataBox, head, raftBox } from './store-boxes';
import { firstAfter } from '../window';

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
export function momentStory({ moment, trace, actors, window }: MomentShown): Story {
  const { step, stores, names = new Map() } = moment;
  // A lab may have its own node with this name.
  const isScheduler = (actor: string): boolean => actor === SCHEDULER && ![...names.values()].includes(actor);
  const clients = actors.filter(isClientActor);
  const boxesAfter = (position: number, states: readonly StoreState[]): Map<string, ActorState> => {
    const events = trace.slice(0, firstAfter(trace, position));
    const described = window === undefined ? withDescriptions(states, trace, position) : states;
    return new Map([
      // A crowd of clients gets no boxes. The labels of their messages then name them.
      ...(clients.length > ACTORS_MAX ? [] : clients).map((name) => [name, clientBox(name, events)] as const),
      ...described.map(
        (store) => [store.actor, isScheduler(store.actor) ? head(store, '') : storeBox(store, events, window)] as const,
      ),
    ]);
  };
  const now = boxesAfter(step, stores);
  const before = moment.before.length === 0 ? now : boxesAfter(step - 1, moment.before);
  const drawn = [...now].map(([name, state]): Actor => {
    const kind = isClientActor(name) || isScheduler(name) ? 'client' : 'machine';
    return { name, kind, state: before.get(name) ?? state };
  });
  const state = Object.fromEntries(drawn.map(({ name, state: old }) => [name, shortened(now.get(name)!, old)]));
  return {
    actors: drawn.map((actor) => ({ ...actor, state: withCounts(actor.state) })),
    steps: [{ say: '', state, messages: messagesAt(trace, step) }],
  };
}

function storeBox(store: StoreState, events: readonly StepEvent[], window: LogWindow | undefined): ActorState {
  const { actor } = store;
  const box = window === undefined ? dataBox(store, fileCells(actor, events)) : raftBox(store, window);
  const isCutOff = store.offers.some(({ decision }) => decision.do === 'rejoin');
  return isCutOff ? { ...box, detail: [box.detail, 'cut off'].filter(Boolean).join(', ') } : box;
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
  const operations = operationsOf({ events: own, illegalOperations: [] });
  return { rows: { '': operations.map((operation) => ({ text: describeOperation(operation) })) } };
}

/** Cuts each long row down to `CELLS_MAX` cells. It prefers new and pending cells, and counts the others. */
function shortened(state: ActorState, before: ActorState): ActorState {
  const rows = Object.entries(state.rows ?? {}).map(([label, cells]): [string, readonly Cell[]] => {
    if (cells.length <= CELLS_MAX) return [label, cells];
    const old = new Map(before.rows?.[label]?.map((cell) => [cell.text, [cell]]));
    const ranked = [...cells.filter((cell) => isNew(cell, old.get(cell.text))), ...cells.filter(isPending), ...cells];
    const kept = new Set([...new Set(ranked)].slice(0, CELLS_MAX - 1));
    return [label, [...cells.filter((cell) => kept.has(cell)), countCell(cells)]];
  });
  return { ...state, rows: Object.fromEntries(rows) };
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
  const events = ofKind(past.slice(firstAfter(trace, step - 1)), 'send', 'receive', 'drop');
  const sends = ofKind(past, 'send');
  const messages = [...new Set(events.map(({ data }) => data.message))].flatMap((number): StoryMessage[] => {
    const sent = sends.findLast(({ data }) => data.message === number);
    if (sent === undefined) return [];
    const label = [sent.data.type, messageDetail(sent.data)].filter(Boolean).join(': ');
    const isLost = events.some(({ kind, data }) => kind === 'drop' && data.message === number);
    return [{ from: sent.actor, to: sent.data.to, label, is: isLost ? 'lost' : undefined }];
  });
  const excess = messages.findIndex((_, i) => bundleMessages(messages.slice(0, i + 1)).length > MESSAGES_MAX);
  return excess === -1 ? messages : messages.slice(0, excess);
}
