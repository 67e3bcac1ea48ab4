import { storeProgram } from '#operations/store-program';
import { Commands } from '#operations/torture/machines/commands';
import { startSqlServer } from '#operations/torture/sql-transfers';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import { startsOf } from '#tools/bench/cluster/benched-regions';
import { isOpenToOthers, makeDividedCluster } from '#tools/bench/cluster/divided-cluster';
import { FixedLeaders } from '#tools/bench/cluster/fixed-leaders';

const STORES = 3;
export const SQL_CLUSTER_PORTS = STORES + 1;
const STARTS = startsOf(1);

/** Three stores and a SQL server, each in a process of its own. */
export class SqlCluster {
  private readonly commands = new Commands(() => undefined);
  private starting: Promise<number> | undefined;
  private cluster: LocalCluster | undefined;
  private isStopped = false;

  /** @param regionMaxBytes see `DividedClusterOptions` */
  constructor(
    private readonly directory: string,
    private readonly regionMaxBytes?: number,
  ) {}

  /**
   * @param basePort the first of `SQL_CLUSTER_PORTS` free ports
   * @returns the port of the SQL server
   */
  async start(basePort: number): Promise<number> {
    if (this.isStopped) throw new Error('the cluster was not started, because the benchmark is over');
    return (this.starting = this.startProcesses(basePort));
  }

  /** Call it after `start`. */
  fixedLeaders(signal: AbortSignal): FixedLeaders {
    return new FixedLeaders(this.cluster!, this.directory, STARTS, signal);
  }

  /** Completes when all processes have ended. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.allSettled([this.starting]);
    await this.commands.stop();
    await this.cluster?.stop();
  }

  private async startProcesses(basePort: number): Promise<number> {
    const { directory, commands, regionMaxBytes } = this;
    const program = storeProgram('reference');
    this.cluster = await makeDividedCluster({
      directory,
      stores: STORES,
      starts: STARTS,
      basePort,
      program,
      regionMaxBytes,
    });
    await this.cluster.start();
    const allowOtherUsers = await isOpenToOthers();
    await startSqlServer({ commands, directory, port: basePort + STORES, solution: 'reference', allowOtherUsers });
    return basePort + STORES;
  }
}
