/** Records what crosses the boundary between `startRaft` and a service. */
import type { Crossing } from '#cluster/lab-raft/observer';
import type { NodeDescription } from '#harness/scenario/node-description';
import { actorName } from '#harness/simulation/address';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import type { Simulation } from '#harness/simulation/simulation';
import { attempt } from '#harness/trace/attempt';
import type { RaftNote } from '#harness/trace/facts';
import { namesIn, printCommand, valuesIn } from '#harness/trace/print-message';

/** A longer command or snapshot is recorded only by its summary and its first values. */
const JSON_MAX = 4_000;
const VISITS_MAX = 400;

export function raftObserver(
  simulation: Simulation,
  { address, isAlive }: NodeInterfaces,
  description: NodeDescription,
): (crossing: Crossing) => void {
  const record = (crossing: Crossing): void => {
    // One event can apply several commands. Each change of the state must follow the command that has made it.
    if (['apply', 'restore', 'return'].includes(crossing.call)) description.note();
    const note = noteFor(crossing);
    if (note !== undefined) simulation.note(actorName(address), 'raft', () => note);
  };
  // A solution can reach this function. A run must not depend on whether its events are kept, so it never throws.
  return (crossing) => void (simulation.trace.keepsEvents && isAlive() && attempt(() => record(crossing)));
}

function noteFor(crossing: Crossing): RaftNote | undefined {
  const { call } = crossing;
  if (call === 'start') return { call, group: String(crossing.group), prefix: String(crossing.prefix) };
  if (call === 'lead' || call === 'follow') return { call, term: Number(crossing.term) };
  if (call !== 'propose' && call !== 'apply' && call !== 'save' && call !== 'restore') return undefined;
  const json = String(crossing.json);
  const data: unknown = JSON.parse(json);
  return {
    call,
    index: Number(crossing.index),
    term: Number(crossing.term),
    summary: printCommand(data),
    values: valuesIn(data, VISITS_MAX),
    names: namesIn(data, VISITS_MAX),
    ...(json.length <= JSON_MAX && { json }),
  };
}
