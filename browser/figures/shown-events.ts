import type { ReportEvent } from '#harness/report/report-data';

import type { Scene } from './scene';

/** Leaves out the events that a scene does not show. */
export class ShownEvents {
  /** The numbers of the omitted messages that are still in flight. */
  private readonly omitted = new Set<number>();

  constructor(private readonly scene: Pick<Scene, 'region' | 'omits'>) {}

  /** @param events the next events of the run; successive calls must pass all of them, in order */
  filter(events: readonly ReportEvent[]): readonly ReportEvent[] {
    return events.filter((event) => this.isShown(event));
  }

  private isShown({ actor, kind, data }: ReportEvent): boolean {
    if (kind === 'status') return data['region'] === this.scene.region;
    const number = Number(data['message']);
    if (kind === 'send') {
      const isOmitted =
        this.scene.omits?.({ from: actor, to: String(data['to']), type: String(data['type']) }) ?? false;
      if (isOmitted) this.omitted.add(number);
      return !isOmitted;
    }
    if (kind === 'receive' || kind === 'drop') return !this.omitted.delete(number);
    // Drop the scheduler's own events, so that it gets a lane only if a message to it is shown.
    return actor !== 'scheduler';
  }
}
