import type { KnownStore } from '#server/supervisor/cluster-status';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import type { StoreInspection } from '#server/store-process/store-inspection';

/** A store, and whether it answers now. A paused one does not; then `inspection` is its last answer. */
export interface WatchedStore extends KnownStore {
  readonly answers: boolean;
}

interface LastAnswer {
  readonly process: number;
  readonly inspection: StoreInspection;
  readonly atMs: number;
}

/** `look` does not wait longer for stores that are busy or paused. */
const WAIT_MS = 250;

/** A store that has been silent for this time is shown as such. A busy one answers earlier. */
const SILENT_MS = 1_500;

/** Looks at the stores of a cluster again and again, without waiting for those that do not answer. */
export class StoreWatch {
  private readonly answers = new Map<number, LastAnswer>();
  private readonly asked = new Map<number, Promise<void>>();

  constructor(private readonly cluster: Pick<LocalCluster, 'stores' | 'inspect'>) {}

  async look(): Promise<WatchedStore[]> {
    const stores = this.cluster.stores();
    const start = performance.now();
    const all = Promise.all(
      stores.map(({ id, process }) => (process === undefined ? Promise.resolve() : this.ask(id, process))),
    );
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([all, new Promise((resolve) => (timer = setTimeout(resolve, WAIT_MS)))]);
    clearTimeout(timer);
    return stores.map((store) => {
      const last = this.answers.get(store.id);
      // An answer of an earlier process says nothing about this one.
      if (last === undefined || last.process !== store.process)
        return { ...store, inspection: undefined, answers: false };
      return { ...store, inspection: last.inspection, answers: start - last.atMs < SILENT_MS };
    });
  }

  /** A store gets no second question before it has answered the first one. */
  private ask(storeId: number, process: number): Promise<void> {
    const asking = this.asked.get(storeId) ?? this.askNow(storeId, process).finally(() => this.asked.delete(storeId));
    this.asked.set(storeId, asking);
    return asking;
  }

  private async askNow(storeId: number, process: number): Promise<void> {
    const inspection = await this.cluster.inspect(storeId);
    if (inspection !== undefined) this.answers.set(storeId, { process, inspection, atMs: performance.now() });
  }
}
