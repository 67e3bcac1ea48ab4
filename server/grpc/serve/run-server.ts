import { lookup } from 'node:dns/promises';
import { type AddressInfo, createServer, type Server as Listener, type Socket } from 'node:net';
import { ServerCredentials, type Server } from '@grpc/grpc-js';
import { formatListenAddress, type ListenAddress, ListenError, parseListenAddress } from '#server/grpc/listen-address';
import { FRAMES_MARK } from '#server/grpc/frames/frame-socket';
import { ServerConnections } from './server-connections';

export interface RunningServer {
  /** The address on which the server listens, as `host:port`, with the actual port. */
  readonly address: string;

  /**
   * Accepts no more calls, waits for the calls in flight for a limited time, cancels the rest, and frees the port. A
   * second call has no effect. The owner of the handlers must stop them afterwards.
   */
  stop(): Promise<void>;
}

export interface RunOptions {
  /** How long `stop` waits for the calls in flight, in milliseconds. Then it closes all connections. */
  readonly graceMs: number;
  /** Called when the server begins to stop, to end the calls that would last forever. */
  readonly endCalls?: () => void;
  /** Default: connections are not encrypted. */
  readonly credentials?: ServerCredentials | undefined;
  /** The one whose `options` the server has. */
  readonly connections?: ServerConnections;
  /** Takes the connections that begin with `FRAMES_MARK`. Default: all connections speak gRPC. */
  readonly acceptFrames?: (socket: Socket) => void;
}

/** The time after the grace period in which the ends of streams are still sent, in milliseconds. */
const FLUSH_MS = 100;

/**
 * TCP keepalive closes the connections of a machine that has disappeared. Nothing is read until a connection is
 * admitted, or the end of a half-closed one would arrive before its call was answered.
 */
const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000, pauseOnConnect: true };

/**
 * Starts a server. Completes when clients can connect.
 *
 * We accept the connections and hand them to grpc-js, because it can neither check their users, nor limit them, nor
 * close one whose client does not answer.
 * @param listen `host:port`; port 0 takes any free one; `[::1]:port` for IPv6
 * @throws TypeKVError `InvalidArgument` if `listen` is not an address
 * @throws ListenError if the port is taken, or this user may not use it
 */
export async function runServer(
  server: Server,
  listen: string,
  {
    graceMs,
    endCalls,
    acceptFrames,
    credentials = ServerCredentials.createInsecure(),
    connections = new ServerConnections(),
  }: RunOptions,
): Promise<RunningServer> {
  const requested = parseListenAddress(listen);
  const injector = server.createConnectionInjector(credentials);
  /** The connections that have not sent their first byte, which tells their protocol. */
  const silent = new Set<Socket>();
  const serve = (socket: Socket): void => {
    if (acceptFrames === undefined) return injector.injectConnection(socket);
    silent.add(socket.once('close', () => silent.delete(socket)));
    socket.once('readable', () => {
      // The bytes must go back as one chunk. Node's HTTP/2 server throws an uncaught error if a buffered chunk ends its
      // session, and another one follows.
      const received = socket.read(socket.readableLength) as Buffer | null;
      silent.delete(socket);
      if (received === null) return void socket.destroy();
      const hasFrames = received[0] === FRAMES_MARK;
      socket.unshift(hasFrames ? received.subarray(1) : received);
      if (hasFrames) acceptFrames(socket);
      else injector.injectConnection(socket);
    });
  };
  await connections.prepare();
  const listeners = await listenOnAll(requested, (socket) => {
    socket.on('error', () => undefined);
    connections.accept(socket, serve);
  });
  const stopNow = async (): Promise<void> => {
    // A listener has closed when its last connection has.
    const closed = listeners.map((listener) => new Promise((resolve) => listener.close(resolve)));
    connections.closeUnadmitted();
    for (const socket of silent) socket.destroy();
    endCalls?.();
    server.tryShutdown(() => undefined);
    let timer = setTimeout(() => (timer = setTimeout(() => connections.closeAll(), FLUSH_MS)), graceMs);
    await Promise.all(closed);
    clearTimeout(timer);
  };
  let stopped: Promise<void> | undefined;
  return {
    address: formatListenAddress({ ...requested, port: portOf(listeners[0]!) }),
    stop: () => (stopped ??= stopNow()),
  };
}

/**
 * Listens on each IP address of the host: `localhost` often has two. Only the first one must work.
 * @throws ListenError
 */
async function listenOnAll(requested: ListenAddress, accept: (socket: Socket) => void): Promise<Listener[]> {
  const listenOn = (host: string, port: number): Promise<Listener> =>
    new Promise((resolve, reject) => {
      const listener = createServer(SOCKET_OPTIONS, accept);
      // The handler stays, so that an error of one `accept` does not end the process.
      listener.on('error', reject).listen(port, host, () => resolve(listener));
    });
  try {
    const [first, ...others] = await lookup(requested.host, { all: true });
    const listener = await listenOn(first!.address, requested.port);
    const more = await Promise.allSettled(others.map(({ address }) => listenOn(address, portOf(listener))));
    return [listener, ...more.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))];
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ListenError(requested, code ?? message);
  }
}

function portOf(listener: Listener): number {
  return (listener.address() as AddressInfo).port;
}
