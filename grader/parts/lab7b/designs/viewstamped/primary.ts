/** The primary of one view. It orders all operations, including reads, in batches: one batch at a time. */
import type { Request } from './messages';
import { type Replica, TIMEOUT_MS } from './replica';

export class Primary {
  private serial = 0;
  /** For each server, the last operation that it has on disk in this view. */
  private readonly stored = new Map<number, number>();
  /** When each backup last said that it has the whole log. Older news does not help to commit. */
  private readonly heardAt = new Map<number, number>();
  /** For each client, the request that it waits for, and the node that gets the reply. */
  private readonly waiting = new Map<number, { request: Request; replyTo: number }>();

  /** The log with which the view starts must be on disk. */
  constructor(private readonly replica: Replica) {
    const { node, log } = replica;
    this.stored.set(node.id, log.op);
    for (const server of replica.others) this.heardAt.set(server, node.runtime.now());
    replica.broadcast({ type: 'new-state', view: log.view, history: log.history() });
  }

  hearsMajority(): boolean {
    const since = this.replica.node.runtime.now() - TIMEOUT_MS;
    return 1 + [...this.heardAt.values()].filter((time) => time > since).length >= this.replica.majority;
  }

  /** Sends all that is not committed. This is the first transmission, the repetition, and the heartbeat. */
  prepare(): void {
    for (const server of this.replica.others) this.sendAfter(server, this.replica.machine.op);
  }

  /** Sends what follows `op`: entries if the log still has them, otherwise the checkpoint too. */
  sendAfter(to: number, op: number): void {
    const { node, log, machine } = this.replica;
    const { view } = log;
    if (op < log.checkpoint.op) return node.send(to, { type: 'new-state', view, history: log.history() });
    const serial = ++this.serial;
    node.send(to, { type: 'prepare', view, serial, after: op, entries: log.after(op), commit: machine.op });
  }

  onRequest(from: number, request: Request): void {
    if (request.number < (this.waiting.get(request.client)?.request.number ?? 0)) return;
    this.waiting.set(request.client, { request, replyTo: from });
    this.serve();
  }

  onPrepareOk(from: number, op: number): void {
    if (op === this.replica.log.op) this.heardAt.set(from, this.replica.node.runtime.now());
    this.onStored(from, op);
  }

  private onStored(server: number, op: number): void {
    this.stored.set(server, Math.max(op, this.stored.get(server) ?? 0));
    const descending = [...this.stored.values()].sort((a, b) => b - a);
    this.replica.execute(descending[this.replica.majority - 1] ?? 0);
    this.serve();
  }

  /** Answers the requests that are executed, and starts a batch with the others. */
  private serve(): void {
    const { node, log, machine } = this.replica;
    for (const [client, { request, replyTo }] of this.waiting) {
      if (!machine.hasExecuted(request)) continue;
      this.waiting.delete(client);
      node.send(replyTo, { type: 'reply', client, ...machine.clients.get(client)! });
    }
    // Only when the whole log is executed does the client table know every request in it.
    if (machine.op < log.op || this.waiting.size === 0) return;
    log.append([...this.waiting.values()].map(({ request }) => request));
    // The backups write while the primary does. So a primary that has crashed must not continue its view.
    this.prepare();
    const { view, op } = log;
    log.disk.whenSynced(() => log.view === view && this.onStored(node.id, op));
  }
}
