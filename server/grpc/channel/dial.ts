import type { LookupAddress } from 'node:dns';
import dns from 'node:dns/promises';
import net, { type LookupFunction, type Socket } from 'node:net';

import { SingleFlight } from '#cluster/client/single-flight';
import { parseListenAddress } from '#server/grpc/listen-address';

const lookups = new SingleFlight<string, LookupAddress[]>();

/**
 * Node cannot cancel the lookup of a name. So all attempts share the one in flight: lookups do not pile up while the
 * name server is silent, and a lookup that takes longer than one attempt still serves the next one.
 */
const lookup: LookupFunction = (host, options, callback) => {
  lookups
    .run(host, () => dns.lookup(host, { ...options, all: true }))
    .then(
      (found) => (options.all === true ? callback(null, found) : callback(null, found[0]!.address, found[0]!.family)),
      (error: NodeJS.ErrnoException) => callback(error, []),
    );
};

/**
 * Starts a TCP connection to a store. The caller sets the deadline, and learns of a failure from the event `close`. An
 * open socket does not keep the process alive: the calls that use it do.
 * @throws TypeKVError `InvalidArgument` if `address` is not `host:port`
 */
export function dial(address: string): Socket {
  const socket = net.connect({ ...parseListenAddress(address), lookup });
  socket.on('error', () => undefined);
  return socket.setNoDelay().unref();
}
