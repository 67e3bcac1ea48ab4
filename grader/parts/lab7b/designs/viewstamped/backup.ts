/** A backup. It copies the log of the primary, and says how much of it is on its disk. */
import { type History, lastOp, type MessageOf } from './messages';
import { type Replica, TICK_MS } from './replica';

export class Backup {
  private isAckDue = false;
  private askedAt = -Infinity;

  constructor(private readonly replica: Replica) {}

  onPrepare({ after, entries, commit }: MessageOf<'prepare'>): void {
    const { log } = this.replica;
    // Until the log of this view has arrived, the old one stays as it is: the next view change may need it.
    if (!log.isNormal) return;
    if (after > log.op) return this.askForState();
    log.append(entries.slice(log.op - after));
    this.replica.execute(commit);
    this.acknowledge();
  }

  onHistory(history: History): void {
    const { log } = this.replica;
    // Within a view the log only grows. A late message must not take back what was acknowledged.
    if (!log.isNormal || lastOp(history) > log.op) this.replica.adopt(history);
    this.acknowledge();
  }

  private askForState(): void {
    const { node, log, primaryId } = this.replica;
    if (node.runtime.now() < this.askedAt + TICK_MS / 2) return;
    this.askedAt = node.runtime.now();
    node.send(primaryId, { type: 'get-state', view: log.view, op: log.op });
  }

  /** Waits a millisecond, so that a burst of messages gets one answer. */
  private acknowledge(): void {
    if (this.isAckDue) return;
    this.isAckDue = true;
    this.replica.node.runtime.setTimer(1, () => {
      this.isAckDue = false;
      const { node, log, primaryId } = this.replica;
      if (!log.isNormal || primaryId === node.id) return;
      this.replica.sendWhenSynced(primaryId, { type: 'prepare-ok', view: log.view, op: log.op });
    });
  }
}
