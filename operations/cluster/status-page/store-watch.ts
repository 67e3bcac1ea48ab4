import type { KnownStore } from '#server/supervisor/cluster-status';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import type { StoreInspection } from '#server/store-process/store-inspection';

/** A store, and whether it answers now. A paused one does not; then `inspection` is its last answer. */
export interface WatchedStore extends KnownStore {
  readonly answers: boolean;
}

interface LastAnswer {
  readonly process: number | undefined;
  readonly inspection: StoreInspection;
  readonly atMs: number;
}

/** How long `look` waits for busy or paused stores, if the last look was a moment ago. */
const WAIT_MS = 250;

/** A store that has not answered for this long is shown as unresponsive. A store that is merely busy answers sooner. */
const SILENT_MS = 1_500;

/** Polls the stores of a cluster, without blocking on stores that do not answer. */
export class StoreWatch {
  private readonly answers = new Map<number, LastAnswer>();
  private readonly asked = new Map<number, Promise<void>>();
  private lookedAtMs = -Infinity;

  constructor(private readonly cluster: Pick<LocalCluster, 'stores' | 'inspect'>) {}

  async look(): Promise<WatchedStore[]> {
    const stores = this.cluster.stores();
    const start = performance.now();
    // Only an answer tells that a store of another machine runs, so we must keep asking it.
    const mayAnswer = stores.filter(({ process, isElsewhere }) => process !== undefined || isElsewhere === true);
    const all = Promise.all(mayAnswer.map(({ id, process }) => this.ask(id, process)));
    // After a break, all answers are old. A busy store then needs its full time, or it would be called silent.
    const waitMs = start - this.lookedAtMs < SILENT_MS ? WAIT_MS : SILENT_MS;
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([all, new Promise((resolve) => (timer = setTimeout(resolve, waitMs)))]);
    clearTimeout(timer);
    this.lookedAtMs = performance.now();
    return stores.map((store) => {
      const last = this.answers.get(store.id);
      // Discard the cached answer if the store has restarted since then.
      if (store.process === undefined || last?.process !== store.process)
        return { ...store, inspection: undefined, answers: false };
      return { ...store, inspection: last.inspection, answers: start - last.atMs < SILENT_MS };
    });
  }

  /** Inspects a store. At most one request per store is in flight. */
  private ask(storeId: number, process: number | undefined): Promise<void> {
    const asking = this.asked.get(storeId) ?? this.askNow(storeId, process).finally(() => this.asked.delete(storeId));
    this.asked.set(storeId, asking);
    return asking;
  }

  private async askNow(storeId: number, process: number | undefined): Promise<void> {
    const inspection = await this.cluster.inspect(storeId);
    if (inspection !== undefined) this.answers.set(storeId, { process, inspection, atMs: performance.now() });
  }
}
