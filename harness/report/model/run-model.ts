import { type ActorTimeline, statusChanges, timelinesOf } from '#harness/report/model/actor-timelines';
import { isClientActor } from '#harness/report/model/event-data';
import { type FileCall, fileCallsOf } from '#harness/report/model/files';
import { type SentMessage, type Transmission, transmissionsOf } from '#harness/report/model/messages';
import { type ObservedOperation, operationKey, operationsOf } from '#harness/report/model/operations';
import { stepsOf } from '#harness/report/model/steps';
import type { FailureReport } from '#harness/report/report-data';
import type { StoreStatus } from '#harness/trace/vocabulary';

/** The fields of a report from which a model is computed. The debugger has them, too, for a run that has not failed. */
export type RecordedRun = Pick<FailureReport, 'actors' | 'events'> & Partial<Pick<FailureReport, 'illegalOperations'>>;

/** The run of a report, with the relations between its events: messages, operations and the timelines of the actors. */
export interface RunModel<Report extends RecordedRun = FailureReport> {
  readonly report: Report;
  /** Whether the messages are of the solution's own design, so that their names mean nothing to the report. */
  readonly hasOwnProtocol: boolean;
  readonly transmissions: readonly Transmission[];
  /** Keyed by the number of the message. */
  readonly messages: ReadonlyMap<number, SentMessage>;
  readonly operations: readonly ObservedOperation[];
  /** Keyed by `operationKey`. */
  readonly operationsByKey: ReadonlyMap<string, ObservedOperation>;
  /** The calls of `Files`, keyed by the index of the `file` or `file done` event. */
  readonly fileCalls: ReadonlyMap<number, FileCall>;
  /** The timelines of the stores and the scheduler, by actor. */
  readonly timelines: ReadonlyMap<string, readonly ActorTimeline[]>;
  /** The changed fields with their new values, keyed by the index of the `status`, `state` or `description` event. */
  readonly statusChanges: ReadonlyMap<number, StoreStatus>;
  /**
   * For each event index, the number of the step to which the event belongs. A step is an event and its direct
   * consequences; see `stepsOf`.
   */
  readonly steps: readonly number[];
  /** The time at which the run ended, in virtual microseconds. */
  readonly endOfRun: number;
}

export function runModelOf<Report extends RecordedRun>(report: Report): RunModel<Report> {
  const { messages, transmissions } = transmissionsOf(report.events);
  const operations = operationsOf(report);
  const stores = report.actors.filter((actor) => !isClientActor(actor));
  const timelines = new Map(stores.map((actor) => [actor, timelinesOf(actor, report.events)]));
  const described = new Set(report.events.filter(({ kind }) => kind === 'description').map(({ actor }) => actor));
  const ofClients = [...described].filter(isClientActor).flatMap((actor) => timelinesOf(actor, report.events));
  return {
    report,
    hasOwnProtocol: described.size > 0,
    transmissions,
    messages: new Map(messages.map((message) => [message.number, message])),
    operations,
    operationsByKey: new Map(
      operations.map((operation) => [operationKey(operation.actor, operation.number), operation]),
    ),
    fileCalls: fileCallsOf(report.events),
    timelines,
    steps: stepsOf(report.events),
    statusChanges: statusChanges(report.events, [...timelines.values(), ofClients].flat()),
    endOfRun: report.events.at(-1)?.at ?? 0,
  };
}
