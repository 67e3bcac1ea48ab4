/** Measures the SQL server on three stores with `sysbench`, in turns with three Galera nodes and a single MariaDB. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { freePorts } from '#server/supervisor/free-ports';
import { compare, type ComparedFigure, TYPEKV } from '#tools/bench/comparison';
import { BenchPrograms, isInstalled } from '#tools/bench/programs';

import { GALERA_PORTS, galeraLibrary, MariaDbServers } from './mariadb-servers';
import { SQL_CLUSTER_PORTS, SqlCluster } from './sql-cluster';
import { Sysbench, SYSBENCH_TABLE } from './sysbench';

const TESTS = ['oltp_point_select', 'oltp_update_index', 'oltp_insert', 'oltp_read_write'];
const CONNECTIONS = [1, 32];

/** How long each test runs before the measurement. MariaDB only fills its caches, but V8 must also compile our code. */
const WARM_UP_SECONDS = { native: 5, typekv: 30 };

interface SysbenchTarget {
  readonly database: string;
  readonly sysbench: Sysbench;
}

/** One run. All data is in a temporary directory, which `cleanUp` removes. */
export class SysbenchBench {
  readonly hasMariaDb = isInstalled('mariadbd');
  private readonly galera = this.hasMariaDb ? galeraLibrary() : undefined;
  readonly hasGalera = this.galera !== undefined;
  private readonly directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  private readonly ending = new AbortController();
  private readonly programs = new BenchPrograms();
  private readonly typekv = new SqlCluster(join(this.directory, 'typekv'));
  private readonly mariaDb = new MariaDbServers(this.programs, this.directory);
  private running: Promise<unknown> | undefined;

  /** @param seconds the duration of a window */
  run(seconds: number): Promise<ComparedFigure[]> {
    return (this.running = this.measure(seconds));
  }

  /** Stops all processes and removes the data. It also aborts an unfinished run. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await Promise.all([this.programs.stop(), this.typekv.stop()]);
    await Promise.allSettled([this.running]);
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  private async measure(seconds: number): Promise<ComparedFigure[]> {
    const { signal } = this.ending;
    const targets = await this.startServers();
    for (const test of TESTS)
      for (const { database, sysbench } of targets) {
        const warmUp = database === TYPEKV ? WARM_UP_SECONDS.typekv : WARM_UP_SECONDS.native;
        const window = { test, connections: Math.max(...CONNECTIONS), seconds: warmUp };
        // A lasting failure is reported by the measured windows.
        await sysbench.measure(window).catch(() => signal.throwIfAborted());
      }
    const contenders = TESTS.flatMap((test) =>
      CONNECTIONS.flatMap((connections) =>
        targets.map(({ database, sysbench }) => ({
          line: `${test}, ${connections} connection${connections === 1 ? '' : 's'}`,
          database,
          measure: () => sysbench.measure({ test, connections, seconds }),
        })),
      ),
    );
    return compare(contenders, signal);
  }

  /** Starts the servers, and fills their tables. */
  private async startServers(): Promise<SysbenchTarget[]> {
    const { mariaDb, galera } = this;
    const targets: SysbenchTarget[] = [];
    const add = (database: string, port: number): Promise<void> => {
      const sysbench = new Sysbench(this.programs, port);
      targets.push({ database, sysbench });
      return sysbench.prepare();
    };
    if (galera !== undefined) {
      const port = await mariaDb.startGalera(await freePorts(GALERA_PORTS), galera);
      await add('Galera', port);
      await mariaDb.checkGalera(port, SYSBENCH_TABLE);
    }
    if (this.hasMariaDb) await add('MariaDB', await mariaDb.startSingle(await freePorts(1)));
    await add(TYPEKV, await this.typekv.start(await freePorts(SQL_CLUSTER_PORTS)));
    return targets;
  }
}
