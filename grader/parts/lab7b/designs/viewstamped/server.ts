/**
 * Viewstamped Replication (Liskov and Cowling, 2012) with a disk. This file changes views, and hands the other messages
 * to the primary or the backup.
 *
 * Unlike in the paper, a server leaves its view only when a majority suspects the primary, so that a server with bad
 * links cannot disturb the others. The disk replaces the recovery protocol.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';
import { Backup } from './backup';
import { Disk } from './disk';
import { Log } from './log';
import { lastOp, type Message, type MessageOf, type ReplicaMessage, type Request } from './messages';
import { Primary } from './primary';
import { Replica, TICK_MS, TIMEOUT_MS } from './replica';

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  const log = new Log(new Disk(engine));
  await log.load();
  const server = new Server(node, log, new Replica(node, log));
  node.onMessage((from, message) => server.receive(from, message));
  node.onDescribe(() => ({ view: log.view, normalView: log.normalView, checkpoint: log.checkpoint.op }));
  server.tick();
}

class Server {
  private readonly backup: Backup;
  /** Only a view change makes a primary. After a crash its log can lack entries that it has sent. */
  private primary: Primary | undefined;
  /** When the view began, or its primary was last heard. */
  private heardAt: number;
  private lastSerial = 0;
  private readonly passedOnAt = new Map<number, number>();
  private readonly suspectedAt = new Map<number, number>();
  private readonly offers = new Map<number, MessageOf<'do-view-change'>>();

  constructor(
    private readonly node: Node<Message>,
    private readonly log: Log,
    private readonly replica: Replica,
  ) {
    this.backup = new Backup(replica);
    this.heardAt = node.runtime.now();
  }

  tick(): void {
    this.node.runtime.setTimer(TICK_MS, () => this.tick());
    // A primary that can send but not receive would keep the backups content forever.
    if (this.primary?.hearsMajority() === false) this.primary = undefined;
    if (this.primary !== undefined) return this.primary.prepare();
    if (!this.log.isNormal) this.offerLog();
    if (this.node.runtime.now() < this.heardAt + TIMEOUT_MS) return;
    this.replica.broadcast({ type: 'suspect', view: this.log.view });
    this.onSuspect(this.node.id);
  }

  receive(from: number, message: Message): void {
    if (message.type === 'request') return this.onRequest(from, message.request);
    if (message.type === 'reply') return this.node.send(message.client, message);
    if (message.view > this.log.view) this.changeView(message.view);
    if (message.view === this.log.view) this.receiveInView(from, message);
  }

  private receiveInView(from: number, message: ReplicaMessage): void {
    switch (message.type) {
      case 'prepare':
        // A message that was overtaken is no sign of life.
        if (message.serial > this.lastSerial) this.heardAt = this.node.runtime.now();
        this.lastSerial = Math.max(this.lastSerial, message.serial);
        return this.backup.onPrepare(message);
      case 'new-state':
        return this.backup.onHistory(message.history);
      case 'prepare-ok':
        return this.primary?.onPrepareOk(from, message.op);
      case 'get-state':
        return this.primary?.sendAfter(from, message.op);
      case 'start-view-change':
        return;
      case 'suspect':
        return this.onSuspect(from);
      case 'do-view-change':
        return this.onOffer(from, message);
    }
  }

  private onRequest(from: number, request: Request): void {
    const { primaryId } = this.replica;
    if (primaryId === this.node.id) return this.primary?.onRequest(from, request);
    // Passes a request on once, and not each of those that have piled up during a pause.
    if (from !== request.client || this.node.runtime.now() < (this.passedOnAt.get(from) ?? -Infinity) + 5) return;
    this.passedOnAt.set(from, this.node.runtime.now());
    this.node.send(primaryId, { type: 'request', request });
  }

  private onSuspect(from: number): void {
    const now = this.node.runtime.now();
    this.suspectedAt.set(from, now);
    const recent = [...this.suspectedAt.values()].filter((time) => time > now - 3 * TICK_MS);
    if (recent.length >= this.replica.majority) this.changeView(this.log.view + 1);
  }

  private changeView(view: number): void {
    this.log.enterView(view);
    this.primary = undefined;
    this.heardAt = this.node.runtime.now();
    this.lastSerial = 0;
    this.suspectedAt.clear();
    this.offers.clear();
    this.offerLog();
  }

  /** Tells all of the new view, and sends the log to its primary. This repeats until the view has started. */
  private offerLog(): void {
    const { view, normalView } = this.log;
    const { primaryId } = this.replica;
    this.replica.broadcast({ type: 'start-view-change', view });
    if (primaryId === this.node.id) return;
    this.replica.sendWhenSynced(primaryId, { type: 'do-view-change', view, normalView, history: this.log.history() });
  }

  private onOffer(from: number, offer: MessageOf<'do-view-change'>): void {
    const { log, replica } = this;
    const { view, normalView } = log;
    // The sender has missed the start of the view.
    if (this.primary !== undefined) this.node.send(from, { type: 'new-state', view, history: log.history() });
    if (log.isNormal) return;
    this.offers.set(from, offer);
    if (this.offers.size + 1 < replica.majority) return;
    // The longest log of the latest view has every committed operation.
    const logs = [{ normalView, history: log.history() }, ...this.offers.values()];
    logs.sort((a, b) => b.normalView - a.normalView || lastOp(b.history) - lastOp(a.history));
    replica.adopt(logs[0]!.history);
    log.disk.whenSynced(() => {
      if (log.view === view) this.primary = new Primary(replica);
    });
  }
}
