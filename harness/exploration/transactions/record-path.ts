import { SubjectNotes } from '#harness/scenario/subject-notes';
import type { Simulation } from '#harness/simulation/simulation';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeRecord } from '#kit/store/describe-record';

import { type CallStep, type Step, type StepText, textsOf } from './step';

/** Records the steps as events of a trace, so that a report can show them: one lane per client and per region. */
export function recordPath(path: readonly Step[], simulation: Simulation): void {
  const names = [...new Set(path.flatMap(actorsOf))].sort();
  const lanes = new Map(names.map((name) => [name, new SubjectNotes(simulation, `exploration, ${name}`, name)]));
  const sentTwice = path.findIndex((step) => step.kind === 'call' && step.copy === 'first');
  for (const [i, text] of textsOf(path).entries()) {
    const step = path[i]!;
    const [client, region] = actorsOf(step).map((name) => lanes.get(name)!);
    // No client lets a lock expire. Its own client may even be down.
    if (step.kind === 'expire') simulation.note(SIMULATION_ACTOR, 'fault', () => ({ what: text.what }));
    else if (step.kind === 'crash') simulation.record(client!.actor, 'crash', {});
    else if (region === undefined) recordCall(client!, text);
    else recordRequest({ client: client!, region, text, step, number: 1 + (step.copy === 'second' ? sentTwice : i) });
  }
}

function actorsOf(step: Step): string[] {
  if (step.kind === 'expire') return [];
  return step.kind === 'crash' || step.call.method === 'timestamp'
    ? [step.actor]
    : [step.actor, `region ${step.call.region}`];
}

function recordCall(lane: SubjectNotes, { what, result = '' }: StepText): void {
  lane.call(() => what);
  if (result !== '') lane.result(() => `→ ${result}`);
}

interface SentRequest {
  readonly client: SubjectNotes;
  readonly region: SubjectNotes;
  readonly text: StepText;
  readonly step: CallStep;
  /** The number of the message. A request and its duplicate have the same number. */
  readonly number: number;
}

function recordRequest({ client, region, text, step: { call, copy, data }, number: message }: SentRequest): void {
  const { simulation } = client;
  if (copy !== 'second')
    simulation.record(client.actor, 'send', { message, to: region.actor, type: call.method }, () => ({
      summary: text.what,
    }));
  simulation.record(region.actor, 'receive', { message, from: client.actor });
  region.result(() => `→ ${text.result}`);
  region.show(() => recordsOf(data!));
}

/** The records of the region, keyed by column family. */
function recordsOf(data: MemTree): Record<string, string> {
  const texts = DATA_COLUMN_FAMILIES.map((cf) => {
    const entries = data.cursor(cf);
    const records: string[] = [];
    for (let entry = entries.next(); entry !== undefined; entry = entries.next())
      records.push(describeRecord(cf, entry.key, entry.value));
    return [cf, records.join('; ')];
  });
  return Object.fromEntries(texts) as Record<string, string>;
}
