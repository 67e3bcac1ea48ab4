import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { parseListenAddress } from '#server/grpc/listen-address';

import { FaultyLink } from './link';

/** A store of the run, as the network knows it. */
export interface Endpoint {
  readonly id: number;
  readonly address: string;
}

interface DirectedLink {
  /** The id of the store that opens the connections. */
  readonly from: number;
  /** The address of the store that accepts them. */
  readonly to: string;
  readonly link: FaultyLink;
}

const FIRST_LINE_BYTES_MAX = 100;

/**
 * The network between the stores: a TCP proxy with one link in each direction between any two of them. A connection
 * begins with a line that has the id of its store and the address of its target. `preload.js` writes this line.
 */
export class Network {
  private readonly server = createServer((socket) => this.accept(socket));
  private readonly sockets = new Set<Socket>();
  private readonly links = new Map<string, DirectedLink>();
  /** Applies the current fault to a link. Links that are first used during a fault get it too. */
  private disturb: (link: DirectedLink) => void = () => undefined;

  /** @param isOwn whether an address belongs to this run. The proxy connects to no other address */
  constructor(private readonly isOwn: (address: string) => boolean) {}

  /** @throws Error if the port is taken */
  async open(port: number): Promise<void> {
    this.server.listen(port, '127.0.0.1');
    await once(this.server, 'listening');
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /** Cuts the links between `stores` and the others, in one direction or in both. */
  cut(stores: readonly Endpoint[], direction: 'both' | 'from' | 'to'): void {
    this.begin(({ from, to, link }) => {
      const [isFrom, isTo] = [stores.some(({ id }) => id === from), stores.some(({ address }) => address === to)];
      if (isFrom !== isTo && direction !== (isFrom ? 'to' : 'from')) link.cut();
    });
  }

  /** Slows down all links between a store and the others. */
  slowDown({ id, address }: Endpoint, delayMs: number): void {
    this.begin(({ from, to, link }) => {
      if ((from === id) !== (to === address)) link.delayMs = delayMs;
    });
  }

  mend(): void {
    this.begin(({ link }) => link.mend());
  }

  close(): void {
    this.mend();
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private begin(disturb: (link: DirectedLink) => void): void {
    this.disturb = disturb;
    for (const link of this.links.values()) disturb(link);
  }

  private accept(socket: Socket): void {
    this.add(socket);
    let head = Buffer.alloc(0);
    const read = (): void => {
      head = Buffer.concat([head, (socket.read() as Buffer | null) ?? Buffer.alloc(0)]);
      const end = head.indexOf('\n');
      if (end < 0) return void (head.length > FIRST_LINE_BYTES_MAX && socket.destroy());
      socket.off('readable', read).unshift(head.subarray(end + 1));
      const [from, to = ''] = head.toString('latin1', 0, end).split(' ');
      if (this.isOwn(to)) this.linkOf(Number(from), to).carry(socket, this.add(connect(parseListenAddress(to))));
      else socket.destroy();
    };
    socket.on('readable', read);
  }

  private linkOf(from: number, to: string): FaultyLink {
    const name = `${from} ${to}`;
    if (!this.links.has(name)) {
      this.links.set(name, { from, to, link: new FaultyLink() });
      this.disturb(this.links.get(name)!);
    }
    return this.links.get(name)!.link;
  }

  private add(socket: Socket): Socket {
    this.sockets.add(socket);
    // Ignore errors here: the link propagates a broken connection to the other end.
    socket.setNoDelay().on('error', () => undefined);
    return socket.on('close', () => this.sockets.delete(socket));
  }
}
