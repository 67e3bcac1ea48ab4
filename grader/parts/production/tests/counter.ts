import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, printBytes } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';

const READ_EVERY_MS = 10;
const READ_TIMEOUT_MS = 40;
const WRITE_TIMEOUT_MS = 300;
const RETRY_MS = 5;
/** How long the reader continues after the last write. */
const LAST_READS_MS = 80;

/**
 * A raw key with a number that one writer increments. Its history is linearizable if no read finds less than was
 * acknowledged or read before. The reader and the writer call the stores that the scenario names.
 */
export class Counter {
  private readonly reader: SimulatedClient;
  private readonly writer: SimulatedClient;
  private acknowledged = 0;
  private found = 0;
  private isReading = false;
  private reading = Promise.resolve();

  constructor(
    private readonly context: ScenarioContext,
    private readonly group: StoreGroup,
    readonly key: Uint8Array,
  ) {
    this.reader = context.client();
    this.writer = context.client();
  }

  /** Writes the next number through the newest leader. @param avoided the writer waits for another leader than this */
  async increment(avoided?: KvStore): Promise<void> {
    for (;;) {
      const leader = this.group.leader(this.group.regionOf(this.key).id);
      if (leader !== undefined && leader !== avoided && (await this.tryIncrement(leader, WRITE_TIMEOUT_MS))) return;
      await this.context.simulation.sleep(RETRY_MS);
    }
  }

  /** @returns whether the store has acknowledged the next number */
  async tryIncrement(store: KvStore, timeoutMs: number): Promise<boolean> {
    const next = this.acknowledged + 1;
    const request = { ...this.requestIn(this.group.regionOf(this.key)), value: bytesOf(String(next)) };
    const result = await this.writer.call(store, `put ${printBytes(this.key)} = ${next}`, 'rawPut', request, timeoutMs);
    if (result.kind !== 'answered' || !hasSucceeded(result.response)) return false;
    this.acknowledged = next;
    return true;
  }

  /** Reads from this store, and checks the answer if there is one. */
  async read(store: KvStore, region = this.group.regionOf(this.key)): Promise<void> {
    const least = Math.max(this.acknowledged, this.found);
    const name = `get ${printBytes(this.key)}`;
    const result = await this.reader.call(store, name, 'rawGet', this.requestIn(region), READ_TIMEOUT_MS);
    if (result.kind !== 'answered' || !hasSucceeded(result.response)) return;
    this.found = Number(new TextDecoder().decode(result.response.value));
    check(
      this.found >= least && this.found <= this.acknowledged + 1,
      'linearizability',
      () =>
        `A read of ${printBytes(this.key)} on ${store.actor}: expected ${least}, which was acknowledged or read ` +
        `before the read began, or a later write. Found ${this.found}.`,
      alwaysUnsafe,
    );
  }

  /** Reads from this store again and again. The reader learns neither of other leaders nor of changes of the region. */
  startReading(store: KvStore): void {
    const { simulation } = this.context;
    const region = this.group.regionOf(this.key);
    const keepReading = async (): Promise<void> => {
      while (this.isReading) await Promise.all([this.read(store, region), simulation.sleep(READ_EVERY_MS)]);
    };
    this.isReading = true;
    this.reading = keepReading().catch((error: unknown) => simulation.failWith(error));
  }

  async stopReading(): Promise<void> {
    await this.context.simulation.sleep(LAST_READS_MS);
    this.isReading = false;
    await this.reading;
  }

  private requestIn({ id: regionId, regionEpoch }: Region) {
    return { context: { regionId, regionEpoch, term: 0 }, key: this.key, cf: 'default' };
  }
}

function hasSucceeded<Response extends { regionError?: unknown; error: string }>(
  response: Response | 'unknown',
): response is Response {
  return response !== 'unknown' && response.regionError === undefined && response.error === '';
}
