/**
 * The batches that one sender has begun for one receiver in the current event. A batch is a network message with
 * messages of different regions. It has at most one message of each region: a fault hits the whole batch, and most bugs
 * need that one message of a region is lost, late or duplicated without the next one.
 */
export class Batches<Batch> {
  private event = -1;
  private begun: Batch[] = [];
  /** How many messages each region has sent in this event. */
  private readonly sent = new Map<number, number>();

  /**
   * The batch for the next message of a region; `undefined` if all have one. Then the message begins a new one; see
   * `begin`.
   * @param event the number of the current event of the simulation
   */
  next(event: number, region: number): Batch | undefined {
    if (event !== this.event) this.reset(event);
    const before = this.sent.get(region) ?? 0;
    this.sent.set(region, before + 1);
    return this.begun[before];
  }

  begin(batch: Batch): void {
    this.begun.push(batch);
  }

  private reset(event: number): void {
    this.event = event;
    this.begun = [];
    this.sent.clear();
  }
}
