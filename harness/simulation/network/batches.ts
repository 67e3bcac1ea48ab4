/**
 * The batches that one sender has started for one receiver in the current event. A batch is a network message that
 * carries messages of different regions.
 *
 * A batch has at most one message per region, so that a fault can hit two consecutive messages of a region differently.
 * A fault always hits a whole batch, and most bugs show only if one message of a region is lost, delayed or duplicated
 * while the next one is not.
 */
export class Batches<Batch> {
  private event = -1;
  private begun: Batch[] = [];
  /** How many messages each region has sent in this event. */
  private readonly sent = new Map<number, number>();

  /**
   * The batch for the next message of a region. Returns `undefined` if every batch already has a message of that
   * region; the caller then starts a new batch with `begin`.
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
