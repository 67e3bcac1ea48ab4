import { ClusterError } from '#server/system/cluster-error';
import type { LocalCluster } from '#server/supervisor/local-cluster';

export type Fault = 'killed' | 'paused' | 'resumed' | 'started';

/** Kills, pauses, resumes and restarts the stores of a running cluster, so that users can watch how it reacts. */
export class StoreFaults {
  /** @param happened called after each injected fault */
  constructor(
    private readonly cluster: LocalCluster,
    private readonly happened: (fault: Fault, storeId: number) => void,
  ) {}

  /**
   * Kills a store. It stays down until `restart` is called.
   * @throws ClusterError if the store is not running
   */
  async kill(storeId: number): Promise<void> {
    this.requireProcess(storeId);
    await this.cluster.kill(storeId);
    this.happened('killed', storeId);
  }

  /** @throws ClusterError if the store is not running, or if this system cannot pause a process */
  pause(storeId: number): void {
    this.requireProcess(storeId);
    this.cluster.pause(storeId);
    this.happened('paused', storeId);
  }

  /** @throws ClusterError if the store is not running */
  resume(storeId: number): void {
    this.requireProcess(storeId);
    this.cluster.resume(storeId);
    this.happened('resumed', storeId);
  }

  /**
   * Stops the store if it runs, then starts it on its data.
   * @throws ClusterError if there is no such store, or if it cannot start
   */
  async restart(storeId: number): Promise<void> {
    const elsewhere = this.cluster.others.addresses.get(storeId);
    if (elsewhere !== undefined)
      throw new ClusterError(`store ${storeId} belongs to another machine (${elsewhere}). Restart it there.`);
    if (!this.cluster.addresses.has(storeId)) throw new ClusterError(`there is no store ${storeId}`);
    if (this.cluster.hasProcess(storeId)) await this.cluster.stopStore(storeId);
    await this.cluster.startStore(storeId).catch((error: Error) => {
      throw new ClusterError(error.message);
    });
    this.happened('started', storeId);
  }

  private requireProcess(storeId: number): void {
    if (!this.cluster.hasProcess(storeId)) throw new ClusterError(`store ${storeId} does not run`);
  }
}
