import { formatListenAddress, ListenError, parseListenAddress, tryToListen } from '#server/grpc/listen-address';

import { ClusterError } from '#server/system/cluster-error';
import type { StoreAddresses } from '#server/directory/cluster-record';

/** Where the stores of a directory listen, and where others reach them. */
export interface Places {
  readonly addresses: StoreAddresses;
  readonly listen: StoreAddresses;
}

/**
 * Checks that every store can listen on its address.
 * @param holder names what has taken the port of an address, for the error message
 * @throws ClusterError if a store cannot listen
 */
export async function checkPorts(listen: StoreAddresses, holder: (address: string) => Promise<string>): Promise<void> {
  for (const [storeId, address] of listen) {
    await tryToListen(parseListenAddress(address)).catch(async (error: unknown) => {
      if (!(error instanceof ListenError)) throw error;
      if (error.code !== 'EADDRINUSE') throw new ClusterError(`store ${storeId}: ${error.message}`);
      throw new ClusterError(
        `store ${storeId} cannot listen on ${address}: the port is taken by ${await holder(address)}. ` +
          'Stop that program, or use other ports with --base-port.',
      );
    });
  }
}

/** The first free port after those of the other stores. @throws ClusterError if there is none */
export async function nextPlace({
  addresses,
  listen,
}: Places): Promise<{ readonly listen: string; readonly address: string }> {
  const [id] = addresses.keys();
  const own = parseListenAddress(addresses.get(id!)!);
  const { host, port: ownPort } = parseListenAddress(listen.get(id!)!);
  const ports = [...listen.values()].map((address) => parseListenAddress(address).port);
  for (let port = Math.max(...ports) + 1; port < 2 ** 16; port++) {
    const isFree = await tryToListen({ host, port }).then(
      () => true,
      () => false,
    );
    const address = formatListenAddress({ host: own.host, port: own.port + port - ownPort });
    if (isFree) return { listen: formatListenAddress({ host, port }), address };
  }
  throw new ClusterError('there is no free port for another store');
}
