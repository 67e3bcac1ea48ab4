import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer, type Socket } from 'node:net';

import { parseListenAddress } from '#server/grpc/listen-address';
import { USER_GATE } from '#server/system/user-gate';

import { FaultyLink } from './link';

/** A store of the run, as the network knows it. */
export interface Endpoint {
  readonly id: number;
  readonly address: string;
}

interface DirectedLink {
  /** The id of the store that opens the connections, or the name of the client. */
  readonly from: number | string;
  /** The address of the store that accepts them. */
  readonly to: string;
  readonly link: FaultyLink;
}

const FIRST_LINE_BYTES_MAX = 100;

/**
 * The network of a run: a TCP proxy with one link from each store and each client to each store. A connection begins
 * with a line that has its source and the address of its target. `use-network.js` writes this line.
 */
export class Network {
  private readonly server = createServer((socket) => void this.accept(socket));
  private readonly sockets = new Set<Socket>();
  private storesHaveToken = false;
  private readonly links = new Map<string, DirectedLink>();
  /** Applies the current fault to a link. Links that are first used during a fault get it too. */
  private disturb: (link: DirectedLink) => void = () => undefined;

  /** @param isOwn whether an address belongs to this run. The proxy connects to no other address */
  constructor(private readonly isOwn: (address: string) => boolean) {}

  /** @throws Error if the port is taken */
  async open(port: number): Promise<void> {
    this.storesHaveToken = await USER_GATE.needsToken({});
    this.server.listen(port, '127.0.0.1');
    await once(this.server, 'listening');
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /** The number of lost connections that their opener has not closed yet. */
  get lostConnections(): number {
    return [...this.links.values()].reduce((sum, { link }) => sum + link.lostConnections, 0);
  }

  /** Cuts the links between `stores` and the other stores, in one direction or in both. Clients still reach all. */
  cut(stores: readonly Endpoint[], direction: 'both' | 'from' | 'to'): void {
    this.begin((directed) => {
      const crossing = directionOf(directed, stores);
      if (isOfClient(directed) || crossing === undefined) return;
      if (direction === 'both' || direction === crossing) directed.link.cut();
    });
  }

  /** Slows down all links between a store and the other stores. */
  slowDown(store: Endpoint, delayMs: number): void {
    this.begin((directed) => {
      if (!isOfClient(directed) && directionOf(directed, [store]) !== undefined) directed.link.delayMs = delayMs;
    });
  }

  /** Cuts `stores` off from the other stores and from the clients, and loses the connections between them. */
  blackhole(stores: readonly Endpoint[]): void {
    this.cutAndLose((directed) => directionOf(directed, stores) !== undefined);
  }

  /** Cuts the clients off from all stores, and loses their connections. */
  cutClients(): void {
    this.cutAndLose(isOfClient);
  }

  /** Loses some connections from and to a store. New ones work. @param isChosen is asked once per connection */
  forget(store: Endpoint, isChosen: () => boolean): void {
    for (const directed of this.links.values())
      if (directionOf(directed, [store]) !== undefined) directed.link.lose(isChosen);
  }

  /** Closes the connections to a store. Its address then accepts new ones, and never says anything on them. */
  mute(store: Endpoint): void {
    this.begin((directed) => {
      if (directionOf(directed, [store]) === 'to') directed.link.mute();
    });
  }

  /** Ends the current fault. Lost connections stay lost. */
  mend(): void {
    this.begin(({ link }) => link.mend());
  }

  /** Lets both ends of each lost connection know that it is gone. */
  closeLost(): void {
    for (const { link } of this.links.values()) link.closeLost();
  }

  close(): void {
    this.mend();
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private cutAndLose(isAffected: (link: DirectedLink) => boolean): void {
    this.begin((directed) => {
      if (!isAffected(directed)) return;
      directed.link.lose();
      directed.link.cut();
    });
  }

  private begin(disturb: (link: DirectedLink) => void): void {
    this.disturb = disturb;
    for (const link of this.links.values()) disturb(link);
  }

  private async accept(socket: Socket): Promise<void> {
    this.add(socket);
    // Stores without a token see the user of the proxy, so it must not carry the connections of other users.
    if (!this.storesHaveToken && (await USER_GATE.check(socket)) !== undefined) return void socket.destroy();
    let head = Buffer.alloc(0);
    const read = (): void => {
      head = Buffer.concat([head, (socket.read(socket.readableLength) as Buffer | null) ?? Buffer.alloc(0)]);
      const end = head.indexOf('\n');
      if (end < 0) return void (head.length > FIRST_LINE_BYTES_MAX && socket.destroy());
      socket.off('readable', read).unshift(head.subarray(end + 1));
      const [source = '', to = ''] = head.toString('latin1', 0, end).split(' ');
      if (!this.isOwn(to)) return void socket.destroy();
      const from = /^\d+$/.test(source) ? Number(source) : source;
      // `useNetwork` replaces `connect` in this process too, which would lead back to the proxy.
      this.linkOf(from, to).carry(socket, () => this.add(createConnection(parseListenAddress(to))));
    };
    socket.on('readable', read);
  }

  private linkOf(from: DirectedLink['from'], to: string): FaultyLink {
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

function isOfClient({ from }: DirectedLink): boolean {
  return typeof from === 'string';
}

/** Whether a link leads from `stores` to the outside, or to them from the outside; `undefined` if it does neither. */
function directionOf({ from, to }: DirectedLink, stores: readonly Endpoint[]): 'from' | 'to' | undefined {
  const [isFrom, isTo] = [stores.some(({ id }) => id === from), stores.some(({ address }) => address === to)];
  if (isFrom === isTo) return undefined;
  return isFrom ? 'from' : 'to';
}
