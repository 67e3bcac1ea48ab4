import { setTimeout as sleep } from 'node:timers/promises';

import type { LocalCluster } from '#server/supervisor/local-cluster';
import type { StoreEnd } from '#server/supervisor/supervised-store';
import { THIS_SYSTEM } from '#server/system/system';

import type { Fault } from './fault-plan';
import type { Findings } from './findings';
import type { Network } from './network';
import type { Absence } from './recovery';

export interface FaultInjectorOptions {
  readonly cluster: LocalCluster;
  readonly network: Network;
  /** The id of the store that is the scheduler; undefined if there is none at the moment. */
  readonly scheduler: () => Promise<number | undefined>;
  readonly findings: Findings;
  readonly report: (line: string) => void;
  /** Writes a line to the log file only. */
  readonly log: (line: string) => void;
  /** The time in milliseconds since the beginning of the run. */
  readonly now: () => number;
}

/**
 * The delay of a slow link, in milliseconds. A heartbeat is sent every 100 ms, and an election timeout is at least 500
 * ms.
 */
const SLOW_MS = 100;

/** Executes the faults of a plan, and records what they did. */
export class FaultInjector {
  readonly counts = { kills: 0, pauses: 0, cuts: 0, slow: 0, disks: 0 };
  /** The time of each kill. Killing several stores at once counts as one kill. */
  readonly killedAt: number[] = [];
  readonly absences: Absence[] = [];
  /** The stores whose disks are full. */
  private readonly full = new Set<number>();
  private isStopped = false;

  constructor(private readonly options: FaultInjectorOptions) {}

  /** Completes when the fault is over, and all stores run again. */
  async inject(fault: Fault): Promise<void> {
    const { kind, lastsMs } = fault;
    const stores = kind === 'scheduler' ? [(await this.options.scheduler()) ?? fault.stores[0]!] : fault.stores;
    const lasts = `${(lastsMs / 1000).toFixed(1)} s`;
    const names = `${stores.length === 1 ? 'store' : 'stores'} ${stores.join(', ')}`;
    if (kind === 'pause') return this.pause(stores, lastsMs, `pause ${names} for ${lasts}`);
    if (kind === 'cut') return this.cut(fault, `cut ${names} off (${describe(fault)}) for ${lasts}`);
    if (kind === 'slow') return this.slow(stores[0]!, lastsMs, `slow links of ${names} for ${lasts}`);
    if (kind === 'disk') return this.fill(stores[0]!, lastsMs, `full disk of ${names} for ${lasts}`);
    return this.kill(
      stores,
      lastsMs,
      `kill ${kind === 'all' ? 'all stores' : names}${kind === 'scheduler' ? ', the scheduler' : ''} for ${lasts}`,
    );
  }

  /** Handles a store process that exited on its own. */
  ended(storeId: number, { failure, code, signal }: StoreEnd): void {
    if (this.full.has(storeId))
      return this.options.report(`store ${storeId} stopped: ${failure?.message ?? `exit code ${code}`}`);
    this.options.findings.add(
      `store ${storeId} stopped: ${failure?.stack ?? failure?.message ?? signal ?? `exit code ${code}`}`,
    );
    void this.restart([storeId]);
  }

  private async kill(stores: readonly number[], lastsMs: number, what: string): Promise<void> {
    const { cluster, report, now } = this.options;
    report(what);
    this.counts.kills += stores.length;
    this.killedAt.push(now());
    await this.without(stores, async () => {
      await Promise.all(stores.map((storeId) => cluster.kill(storeId)));
      await sleep(lastsMs);
      await this.restart(stores);
    });
  }

  private async restart(stores: readonly number[]): Promise<void> {
    if (this.isStopped) return;
    const { cluster, findings, log } = this.options;
    const start = async (storeId: number): Promise<void> => {
      try {
        await cluster.startStore(storeId);
        log(`store ${storeId} runs again`);
      } catch (error) {
        findings.add(`store ${storeId} did not restart: ${(error as Error).message}`);
      }
    };
    await Promise.all(stores.map(start));
  }

  private async pause(stores: readonly number[], lastsMs: number, what: string): Promise<void> {
    const { cluster, report } = this.options;
    report(what);
    this.counts.pauses += stores.length;
    await this.without(stores, async () => {
      for (const storeId of stores) cluster.pause(storeId);
      await sleep(lastsMs);
      this.resume();
    });
  }

  private async cut({ stores, direction, lastsMs }: Fault, what: string): Promise<void> {
    const { network, report } = this.options;
    report(what);
    this.counts.cuts++;
    await this.without(stores, async () => {
      network.cut(stores, direction);
      await sleep(lastsMs);
      network.mend();
    });
  }

  private async slow(storeId: number, lastsMs: number, what: string): Promise<void> {
    const { network, report } = this.options;
    report(what);
    this.counts.slow++;
    await this.without([storeId], async () => {
      network.slowDown(storeId, SLOW_MS);
      await sleep(lastsMs);
      network.mend();
    });
  }

  private async fill(storeId: number, lastsMs: number, what: string): Promise<void> {
    const { cluster, report } = this.options;
    if (!THIS_SYSTEM.fillDisk(cluster.pid(storeId))) return report(`no full disk: prlimit failed for store ${storeId}`);
    report(what);
    this.counts.disks++;
    this.full.add(storeId);
    await this.without([storeId], async () => {
      await sleep(lastsMs);
      // A store stops only if it tries to write to its full disk, so it may still be running. Kill it, because the
      // limit that simulates the full disk lasts as long as the process.
      await cluster.kill(storeId);
      this.full.delete(storeId);
      await this.restart([storeId]);
    });
  }

  /** Resumes paused stores, and starts no more stores. */
  stop(): void {
    this.isStopped = true;
    this.resume();
  }

  private resume(): void {
    for (const storeId of this.options.cluster.addresses.keys()) this.options.cluster.resume(storeId);
  }

  private async without(stores: readonly number[], action: () => Promise<void>): Promise<void> {
    const absences = stores.map((storeId): Absence => ({ storeId, from: this.options.now(), until: Infinity }));
    this.absences.push(...absences);
    await action();
    for (const absence of absences) absence.until = this.options.now();
  }
}

function describe({ direction }: Fault): string {
  return { both: 'both ways', from: 'it only hears', to: 'it only speaks' }[direction];
}
