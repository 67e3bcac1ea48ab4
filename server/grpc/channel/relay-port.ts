import { type AddressInfo, createServer, type Socket } from 'node:net';

const HOST = '127.0.0.1';

/**
 * A port on loopback that waits for one connection of this process's grpc-js. Every program of the machine can connect
 * to the port, so it closes all other connections, without reading or writing a byte.
 */
export class RelayPort {
  private readonly listener = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => this.accept(socket));
  /** The connections that were accepted before grpc-js has shown which one is its own. */
  private readonly undecided = new Set<Socket>();
  /** The `host:port` from which grpc-js has connected. */
  private expected: string | undefined;

  /** @param connected gets our end of the connection of grpc-js */
  constructor(private readonly connected: (socket: Socket) => void) {}

  /** @returns the target for grpc-js */
  open(): Promise<string> {
    return new Promise((resolve, reject) =>
      this.listener.on('error', reject).listen({ host: HOST, port: 0, exclusive: true }, () => {
        resolve(`ipv4:${HOST}:${(this.listener.address() as AddressInfo).port}`);
      }),
    );
  }

  /** Names the connection of grpc-js, by its own end of it. */
  expect({ localAddress, localPort }: Socket): void {
    this.expected = `${localAddress}:${localPort}`;
    for (const socket of this.undecided) this.decide(socket);
  }

  /** Closes the port. The connection of grpc-js stays open. */
  close(): void {
    this.listener.close();
    for (const socket of this.undecided) socket.destroy();
    this.undecided.clear();
  }

  private accept(socket: Socket): void {
    socket.on('error', () => undefined).unref();
    if (this.expected === undefined) this.undecided.add(socket);
    else this.decide(socket);
  }

  private decide(socket: Socket): void {
    this.undecided.delete(socket);
    if (`${socket.remoteAddress}:${socket.remotePort}` !== this.expected) return void socket.destroy();
    this.close();
    this.connected(socket);
  }
}
