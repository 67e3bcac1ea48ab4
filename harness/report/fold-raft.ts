/** Marks the events of Raft in a run whose story is about code above Raft. Stories skip them, and reports hide them. */
import type { RecordFacts } from '#harness/trace/facts';
import { type TraceEvent, ofKind } from '#harness/trace/trace';

/** Recognizes the messages and the records of one kind of host of Raft. */
interface RaftHosts {
  hasSent(send: TraceEvent<'send'>): boolean;
  owns(record: RecordFacts, actor: string): boolean;
}

export function foldRaft(events: readonly TraceEvent[]): TraceEvent[] {
  const isOfLab = ofKind(events, 'start').some(({ data }) => data.isLabNode === true);
  return isOfLab ? fold(events, labHosts(events)) : withBoundaryOfStores(fold(events, STORES));
}

/** Only `startRaft` reserves its prefix. A solution that implements Raft itself may use the same names. */
function labHosts(events: readonly TraceEvent[]): RaftHosts {
  const prefixes = new Map<string, string>();
  for (const { actor, data } of ofKind(events, 'raft')) if (data.prefix) prefixes.set(actor, data.prefix);
  const isReserved = (name: unknown, actor: string): boolean =>
    prefixes.has(actor) && String(name).startsWith(prefixes.get(actor)!);
  return {
    hasSent: ({ actor, data }) => isReserved(data.type, actor),
    // The first value of a record is its key.
    owns: ({ values = [] }, actor) => isReserved(values[0], actor),
  };
}

const STORES: RaftHosts = {
  hasSent: ({ data }) => data.term !== undefined,
  owns: ({ record }) => record === 'entry' || record === 'raft state' || record === 'apply state',
};

function fold(events: readonly TraceEvent[], hosts: RaftHosts): TraceEvent[] {
  const messages = new Set<number>();
  const writes = new Map<string, boolean>();
  const isOfRaft = (event: TraceEvent): boolean => {
    const { actor, kind, data } = event;
    if (kind === 'send' && hosts.hasSent(event)) messages.add(data.message);
    if (kind === 'write')
      writes.set(`${actor} ${data.number}`, data.batch?.every((each) => hosts.owns(each, actor)) === true);
    if (kind === 'send' || kind === 'receive' || kind === 'drop') return messages.has(data.message);
    if (kind === 'write' || kind === 'written') return writes.get(`${actor} ${data.number}`) === true;
    return (kind === 'get' || kind === 'next') && data.stored !== undefined && hosts.owns(data.stored, actor);
  };
  const hasRaft = events.some(({ kind }) => kind === 'raft' || kind === 'status');
  return events.map((event) => (hasRaft && isOfRaft(event) ? { ...event, isFolded: true } : event));
}

/** A store records the state of its peers. This folds that state, and notes what it shows about the boundary. */
function withBoundaryOfStores(events: readonly TraceEvent[]): TraceEvent[] {
  const stores = new Set(ofKind(events, 'status').map(({ actor }) => actor));
  const noted = new Set<string>();
  return events.flatMap((event) => {
    if (!stores.has(event.actor)) return event;
    const isState = event.kind === 'status' || event.kind === 'state';
    const shown: TraceEvent = isState ? { ...event, isFolded: true } : event;
    const data = crossingIn(event);
    if (data === undefined) return shown;
    // A state repeats its role and its last proposal.
    const name = JSON.stringify([event.actor, data]);
    if (isState && noted.has(name)) return shown;
    noted.add(name);
    return [{ ...event, kind: 'raft', data }, shown];
  });
}

function crossingIn({ kind, data, isFolded }: TraceEvent): TraceEvent<'raft'>['data'] | undefined {
  if (kind === 'status' && data.role === 'leader') return { call: 'lead', term: data.term, region: data.region };
  if (kind === 'state' && data.lastProposal !== undefined)
    return { call: 'propose', index: data.lastProposal[0], term: data.lastProposal[1], region: data.region };
  const applied = kind === 'write' && !isFolded && data.batch?.find(({ record }) => record === 'apply state');
  return applied && applied.index !== undefined ? { call: 'apply', index: applied.index } : undefined;
}
