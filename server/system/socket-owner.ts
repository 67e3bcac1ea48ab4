/**
 * Finds the user at the other end of a TCP connection, on Linux. The kernel lists the sockets of the network namespace
 * in `/proc/net/tcp` and `/proc/net/tcp6`, so a connection within one machine has two rows, one per end. The format is
 * described in `Documentation/networking/proc_net_tcp.rst` of the kernel.
 */
import { closeSync, openSync, readv } from 'node:fs';
import { isIPv4, type Socket } from 'node:net';
import { endianness } from 'node:os';
import { promisify } from 'node:util';

/**
 * The id of a user, or why there is none. An `unlisted` end is on another machine or in another network namespace. A
 * `closed` connection has an end that no process holds. A peer that has only stopped sending still has its user.
 */
export type Owner = number | 'unlisted' | 'closed';

export type Connection = Pick<Socket, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort' | 'destroyed'>;

/** Reads the current text of both tables, in parts that consist of whole rows. Two reads must not overlap. */
export type ReadTables = () => AsyncIterable<string>;

interface Lookup {
  readonly connection: Connection;
  /** The keys of the two rows: see `readFor`. */
  readonly ownKey: string;
  readonly peerKey: string;
  readonly resolve: (owner: Owner) => void;
  readonly reject: (error: unknown) => void;
  reads: number;
  /** The inode of the peer's row in the last read that has shown it as root's. */
  rootInode?: string;
}

/** A socket that a process holds. */
interface LiveSocket {
  readonly user: number;
  readonly inode: string;
  /** Whether the other end has stopped sending. */
  readonly peerHasEnded: boolean;
}

export const ROOT_USER = 0;

/**
 * How many reads must lack a row before we believe that it does not exist. The kernel writes the table in chunks, and
 * can skip a row at the end of a chunk if another socket closes at that moment.
 */
const READS_MAX = 10;

/** Looks up the owners of connections. One read of the table serves all lookups that were waiting when it began. */
export class SocketOwners {
  /** The lookups without a result, by their `ownKey`. */
  private readonly waiting = new Map<string, Lookup>();
  private isReading = false;

  constructor(private readonly readTables: ReadTables) {}

  /**
   * The owner of the other end. Call it as soon as the connection is accepted.
   * @throws Error if the table cannot be read
   */
  find(connection: Connection): Promise<Owner> {
    const { localAddress, localPort, remoteAddress, remotePort } = connection;
    // A connection that was reset has no addresses.
    if (localAddress === undefined || remoteAddress === undefined) return Promise.resolve('closed');
    const own = encodeEnd(localAddress, localPort!);
    const peer = encodeEnd(remoteAddress, remotePort!);
    const ownKey = `${own} ${peer}`;
    // After a reset, a new connection can have the same ports. Its rows must not vouch for the bytes of the old one.
    this.waiting.get(ownKey)?.resolve('closed');
    return new Promise((resolve, reject) => {
      this.waiting.set(ownKey, { connection, ownKey, peerKey: `${peer} ${own}`, resolve, reject, reads: 0 });
      if (!this.isReading) void this.readWhileWaiting();
    });
  }

  private async readWhileWaiting(): Promise<void> {
    this.isReading = true;
    while (this.waiting.size > 0) {
      const batch = [...this.waiting.values()];
      try {
        const live = await this.readFor(batch);
        for (const lookup of batch) this.judge(lookup, live);
      } catch (error) {
        for (const lookup of batch) if (this.remove(lookup)) lookup.reject(error);
      }
    }
    this.isReading = false;
  }

  /**
   * The live sockets, by `LOCAL REMOTE`, both as `encodeEnd` writes them. The read ends when it has all
   * rows of the batch, because the kernel walks its whole hash table for each file, and again to report the end.
   */
  private async readFor(batch: readonly Lookup[]): Promise<Map<string, LiveSocket>> {
    const live = new Map<string, LiveSocket>();
    for await (const rows of this.readTables()) {
      addLiveSockets(rows, live);
      if (batch.every(({ ownKey, peerKey }) => live.has(ownKey) && live.has(peerKey))) break;
    }
    return live;
  }

  private judge(lookup: Lookup, live: ReadonlyMap<string, LiveSocket>): void {
    lookup.reads++;
    const owner = ownerIn(live, lookup);
    if (owner !== undefined && this.remove(lookup)) lookup.resolve(owner);
  }

  /** @returns false if a newer connection has replaced the lookup */
  private remove(lookup: Lookup): boolean {
    return this.waiting.get(lookup.ownKey) === lookup && this.waiting.delete(lookup.ownKey);
  }
}

/** @returns `undefined` if another read is needed */
function ownerIn(live: ReadonlyMap<string, LiveSocket>, lookup: Lookup): Owner | undefined {
  const { connection, ownKey, peerKey, reads } = lookup;
  if (connection.destroyed) return 'closed';
  // Our own row must be live too. Otherwise, the peer's row may belong to a new connection that is not accepted yet.
  const own = live.get(ownKey);
  const peer = own && live.get(peerKey);
  if (peer !== undefined) {
    // The kernel reads the inode and the user one after the other. If the socket closes in between, its row has an
    // inode and user 0. So we believe in root only if the socket has outlived the read that said so.
    if (peer.user !== ROOT_USER || peer.inode === lookup.rootInode) return peer.user;
    lookup.rootInode = peer.inode;
  }
  if (reads < READS_MAX) return undefined;
  return own?.peerHasEnded === false ? 'unlisted' : 'closed';
}

/**
 * A row of a connected socket, with an inode that is not 0. Only such a row tells its user: a socket that its process
 * has closed stays in the table for a while, without an inode, and shows as root's. The states are 01, established, and
 * those of a half-closed connection: 04 and 05 for the end that has stopped sending, and 08 for the other one.
 */
const LIVE_ROW = /^ *\d+: (\w+:\w+) (\w+:\w+) (0[1458]) \S+ \S+ \S+ +(\d+) +-?\d+ ([1-9]\d*)/gm;

function addLiveSockets(rows: string, live: Map<string, LiveSocket>): void {
  // An IPv6 socket can be connected to an IPv4 socket. Its row then has IPv4-mapped addresses.
  const mappedPrefix = encodeBytes([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff]);
  const unmap = (end: string): string => (end.startsWith(mappedPrefix) ? end.slice(mappedPrefix.length) : end);
  for (const [, local, remote, state, user, inode] of rows.matchAll(LIVE_ROW))
    live.set(`${unmap(local!)} ${unmap(remote!)}`, { user: Number(user), inode: inode!, peerHasEnded: state === '08' });
}

/** An address and a port as the table has them, such as `0100007F:4EC0` for 127.0.0.1:20160. */
function encodeEnd(address: string, port: number): string {
  const plain = address.replace(/^::ffff:(?=\d+\.)|%.*/g, '');
  const bytes = isIPv4(plain) ? plain.split('.').map(Number) : ipv6Bytes(plain);
  return `${encodeBytes(bytes)}:${port.toString(16).toUpperCase().padStart(4, '0')}`;
}

function ipv6Bytes(address: string): number[] {
  const [head = [], tail = []] = address.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const zeros = Array<string>(8 - head.length - tail.length).fill('0');
  const groups = [...head, ...zeros, ...tail].map((group) => Number.parseInt(group, 16));
  return groups.flatMap((group) => [group >> 8, group & 0xff]);
}

/** The kernel prints an address as 32-bit numbers, so the order of its bytes depends on the processor. */
function encodeBytes(bytes: readonly number[]): string {
  const buffer = Buffer.from(bytes);
  if (endianness() === 'LE') buffer.swap32();
  return buffer.toString('hex').toUpperCase();
}

/**
 * One `read` gets at most a page of the table, and a busy event loop would delay each of them. `readv` continues as
 * long as the kernel fills each buffer, so it gets many buffers that are smaller than a page.
 */
const CHUNK_BYTES = 3 * 1024;
const CHUNKS = 128;

/** Opens the kernel's tables. They stay open, so that a process without free descriptors can still read them. */
export function openSocketTables(): ReadTables {
  const descriptors: number[] = [];
  for (const file of ['/proc/net/tcp', '/proc/net/tcp6']) {
    try {
      descriptors.push(openSync(file, 'r'));
    } catch (error) {
      // A table that the system lacks or hides counts as empty.
      if (['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code!)) continue;
      for (const descriptor of descriptors) closeSync(descriptor);
      throw error;
    }
  }
  const buffer = Buffer.alloc(CHUNKS * CHUNK_BYTES);
  return async function* () {
    for (const descriptor of descriptors) yield* readRows(descriptor, buffer);
  };
}

async function* readRows(descriptor: number, buffer: Buffer): AsyncIterable<string> {
  const chunks = Array.from({ length: CHUNKS }, (_, i) => buffer.subarray(i * CHUNK_BYTES, (i + 1) * CHUNK_BYTES));
  let partialRow = '';
  for (let position = 0; ;) {
    const { bytesRead } = await promisify(readv)(descriptor, chunks, position);
    if (bytesRead === 0) return;
    position += bytesRead;
    const text = partialRow + buffer.toString('latin1', 0, bytesRead);
    const end = text.lastIndexOf('\n') + 1;
    partialRow = text.slice(end);
    yield text.slice(0, end);
  }
}
