import type { ReportEvent } from '#harness/report/report-data';
import { END_KINDS, SIMULATION_ACTOR, type StoreStatus, shownFields } from '#harness/trace/vocabulary';

/** The fields that an event reports about the state of its actor; `undefined` for an event of another kind. */
export function stateFieldsIn({ kind, data }: ReportEvent): StoreStatus | undefined {
  return kind === 'status' || kind === 'state' || kind === 'description' ? shownFields(data) : undefined;
}

/** The number of the message that an event sends, receives or drops; `NaN` for an event of another kind. */
export function messageNumberIn({ kind, data }: ReportEvent): number {
  return kind === 'send' || kind === 'receive' || kind === 'drop' ? data.message : NaN;
}

export function isClientActor(actor: string): boolean {
  return actor.startsWith('client');
}

/** Whether an event of this actor concerns the whole run. */
export function isSimulation(actor: string): boolean {
  return actor === SIMULATION_ACTOR;
}

/** Whether an event records why the run has failed. */
export function isEndOfRun(event: ReportEvent): event is ReportEvent<'violation' | 'stuck' | 'unknown'> {
  return isSimulation(event.actor) && END_KINDS.has(event.kind);
}

/** The display name of an actor. It differs only for the simulation itself, which traces call `world`. */
export function actorLabel(actor: string): string {
  return isSimulation(actor) ? 'simulation' : actor;
}
