/**
 * The oracle of a report's picture. It compares what the steps draw with the events of the run, in the obvious slow
 * way, and shares no code with the story or with the model of a run.
 */
import type { FailureReport, ReportEvent } from '#harness/report/report-data';
import type { Cell, Step, StoryMessage } from '#harness/report/story/story';

type Picture = Pick<FailureReport, 'story' | 'events' | 'faults'>;
type Rows = Record<string, readonly Cell[]>;

/** What the picture shows although the trace says otherwise. Empty if they agree. */
export function falseClaimsIn(picture: Picture): string[] {
  const { story, events } = picture;
  // The story of an anomaly is about transactions, and refers to no events.
  if (story.steps.every(({ event }) => event === undefined)) return [];
  const shown = new Map<string, Rows>(story.actors.map(({ name, state }) => [name, { ...state.rows }]));
  return story.steps.flatMap((step, i) => {
    for (const [name, { rows }] of Object.entries(step.state ?? {})) Object.assign(shown.get(name)!, rows);
    const claims = [
      checkEvent(step, picture),
      ...(step.messages ?? []).map((message) => checkFate(message, step, events)),
      ...[...shown].map(([actor, rows]) => checkEntries(actor, rows, step, events)),
    ];
    return claims.flatMap((claim) => (claim === undefined ? [] : `step ${i + 1}: ${claim}`));
  });
}

/** The kinds of events that a step with this fault may open. */
const FAULT_EVENTS: Readonly<Record<string, string>> = { 'power fails': 'crash', paused: 'pause', fault: 'fault' };

function checkEvent(step: Step, { story, events, faults }: Picture): string | undefined {
  const { fault, faultIndex, isBroken } = step;
  if (faultIndex !== undefined) {
    const kind = faults[faultIndex]?.kind;
    const isRight = fault === 'partition heals' ? kind?.endsWith('partition') : kind === fault;
    return isRight ? undefined : `"${fault}" opens the fault "${kind}"`;
  }
  const event = events[step.event!];
  if (event === undefined) return events.length === 0 ? undefined : 'it opens no event';
  const opens = `opens the ${event.kind} of ${event.actor}`;
  if (isBroken) return event.kind === 'return' || event === events.at(-1) ? undefined : `the violation ${opens}`;
  if (fault !== undefined) return FAULT_EVENTS[fault] === event.kind ? undefined : `"${fault}" ${opens}`;
  const isShared = story.steps.some(
    (other) => other !== step && !other.isBroken && other.faultIndex === undefined && other.event === step.event,
  );
  if (isShared) return `it ${opens}, as another step does`;
  if (event.kind !== 'receive' && event.kind !== 'drop') return undefined;
  const [first] = step.messages ?? [];
  const isOther = first?.number !== undefined && first.to === event.actor && first.number !== event.data.message;
  return isOther ? `it ${opens}, which is about another message` : undefined;
}

function checkFate(message: StoryMessage, step: Step, events: readonly ReportEvent[]): string | undefined {
  const { from, to, label, number, is } = message;
  const name = `"${label}" from ${from} to ${to}`;
  // A call of the test, and a message that a check has stopped, never reach the network.
  const hasNetwork = !events.some(({ kind }) => kind === 'call');
  const isUnsent = !hasNetwork || events.some(({ kind, actor }) => kind === 'attempt' && actor === from);
  if (number === undefined) return isUnsent && is !== 'lost' ? undefined : `${name} is no message of the trace`;
  const own = events.filter(({ data }) => 'message' in data && data.message === number);
  const send = own.find((event) => event.kind === 'send');
  if (send?.actor !== from || send.data.to !== to) return `${name} is not in the trace`;

  const drops = own.filter((event) => event.kind === 'drop');
  const arrivals = own.filter(({ kind }) => kind === 'receive');
  const isAboutLoss = drops.some((drop) => drop === events[step.event!]);
  const isLost = isAboutLoss || (drops.length > 0 && arrivals.length === 0);
  if (isLost !== (is === 'lost')) return `${name} is ${isLost ? 'lost, but not drawn' : 'not lost, but drawn'} as lost`;
  if (is === 'pending') return arrivals.length > 0 ? `${name} has arrived, but is drawn as in flight` : undefined;
  const isInFlight = hasNetwork && !isLost && arrivals.length === 0 && is !== 'wrong';
  return isInFlight ? `${name} is in flight, but drawn as delivered` : undefined;
}

/** A log and its commit index must be those that one of the actor's peers has at some time from this step on. */
function checkEntries(actor: string, rows: Rows, step: Step, events: readonly ReportEvent[]): string | undefined {
  const row = (name: string): readonly Cell[] | undefined => rows[name] ?? rows[`${name} in memory`];
  const cells = (row('log') ?? []).filter(({ is, note }) => is !== undefined && note === undefined);
  if (cells.length === 0) return undefined;
  const shownCommit = row('commit')?.[0]?.text;
  const agrees = ({ entries, commit }: Peer): boolean =>
    (shownCommit === undefined || shownCommit === String(commit)) &&
    entries.slice(-cells.length).every(([index, term], i) => {
      return cells[i]!.text === `${index}@${term}` && (cells[i]!.is === 'safe') === index <= commit;
    }) &&
    entries.length >= cells.length;

  const peers = new Map<unknown, Peer>();
  const first = step.event! - (step.faultIndex === undefined ? 0 : 1);
  for (const [position, event] of events.entries()) {
    if (event.actor === actor && (event.kind === 'status' || event.kind === 'state')) {
      const { region, commit } = event.data;
      const peer = peers.get(region) ?? { entries: [], commit: 0 };
      const log = event.kind === 'state' ? event.data.logFacts : undefined;
      peers.set(region, { entries: log?.entries ?? peer.entries, commit: Number(commit ?? peer.commit) });
    }
    if (position >= first && [...peers.values()].some(agrees)) return undefined;
  }
  const drawn = cells.map(({ text, is }) => `${text} (${is})`).join(' ');
  return `${actor} is drawn with ${drawn}${shownCommit ? ` and commit ${shownCommit}` : ''}, which it does not have`;
}

interface Peer {
  readonly entries: readonly (readonly [index: number, term: number])[];
  readonly commit: number;
}
