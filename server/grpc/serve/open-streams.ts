import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';

type Connection = Pick<Socket, 'destroy'>;

/**
 * Limits the streaming calls of a server, because each needs memory even while it is idle. At the limit, the connection
 * with the most streams is closed. If the new stream were refused, a program that leaks them would lock out all others.
 */
export class OpenStreams {
  private readonly counts = new Map<Connection, number>();
  private total = 0;

  constructor(private readonly max: number) {}

  /** @param stream counts until it emits `close` */
  add(connection: Connection, stream: EventEmitter): void {
    this.change(connection, 1);
    stream.once('close', () => this.counts.has(connection) && this.change(connection, -1));
    if (this.total <= this.max) return;
    const [busiest, count] = [...this.counts].reduce((most, next) => (next[1] > most[1] ? next : most));
    this.change(busiest, -count);
    // Node's HTTP/2 session is still reading the headers of the new stream.
    setImmediate(() => busiest.destroy());
  }

  private change(connection: Connection, added: number): void {
    const count = (this.counts.get(connection) ?? 0) + added;
    this.total += added;
    if (count > 0) this.counts.set(connection, count);
    else this.counts.delete(connection);
  }
}
