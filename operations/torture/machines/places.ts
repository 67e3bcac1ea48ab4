import { type ListenAddress, tryToListen } from '#server/grpc/listen-address';
import { freePorts } from '#server/supervisor/free-ports';

import { StepFailed } from './commands';
import { Network } from './network';
import { PORTS } from './use-network.js';

const FIRST_STORE_PORT = 3;
/** Machine 1 has the address 127.0.0.11. Examples and tests use the lower addresses. */
const HOSTS = { first: 11, count: 240 };
const ONLY_HOST = '127.0.0.1';

/**
 * The addresses and ports of a run. Its network listens on the first port of a block for the whole run. This reserves
 * the block, so runs at the same time never share a port, even while their stores are down.
 */
export class Places {
  readonly network = new Network((address) => this.isOwn(address));
  /** Whether each machine has an address of its own. macOS has only 127.0.0.1 by default. */
  hasManyHosts = false;
  /** With one host: the next port to try, relative to the first store port. */
  private next = 0;

  async open(): Promise<void> {
    for (;;) {
      try {
        await this.network.open(await freePorts(PORTS));
        break;
      } catch (error) {
        // Another run has taken the block in the meantime.
        if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      }
    }
    this.hasManyHosts = await isFree({ host: `127.0.0.${HOSTS.first}`, port: 0 });
  }

  /** The port of a SQL server on 127.0.0.1. */
  sqlPort(cluster: 'original' | 'restored'): number {
    return this.network.port + (cluster === 'original' ? 1 : 2);
  }

  /**
   * Where the first store of a new machine listens. Its other stores use the next ports.
   * @param number the number of the machine, from 1
   */
  async ofMachine(number: number, stores: number): Promise<ListenAddress> {
    const first = this.network.port + FIRST_STORE_PORT;
    if (this.hasManyHosts) return { host: `127.0.0.${HOSTS.first + ((number - 1) % HOSTS.count)}`, port: first };
    for (let tries = 0; tries < PORTS; tries++) {
      if (FIRST_STORE_PORT + this.next + stores > PORTS) this.next = 0;
      const port = first + this.next;
      this.next += stores;
      const ports = Array.from({ length: stores }, (_, i) => isFree({ host: ONLY_HOST, port: port + i }));
      if ((await Promise.all(ports)).every(Boolean)) return { host: ONLY_HOST, port };
    }
    throw new StepFailed(`there is no free port for machine ${number}`);
  }

  private isOwn(address: string): boolean {
    if (!/^127\.0\.0\.\d{1,3}:\d{1,5}$/.test(address)) return false;
    const offset = Number(address.split(':')[1]) - this.network.port;
    const isHost = this.hasManyHosts !== address.startsWith(`${ONLY_HOST}:`);
    return isHost && offset >= FIRST_STORE_PORT && offset < PORTS;
  }
}

function isFree(address: ListenAddress): Promise<boolean> {
  return tryToListen(address).then(
    () => true,
    () => false,
  );
}
