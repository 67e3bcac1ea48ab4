/** What the roles of a server share: the group, the log, and the state machine that follows the log. */
import type { Node } from '#kit/design/replicated-store';
import type { Log } from './log';
import { Machine } from './machine';
import type { History, Message } from './messages';

export const TICK_MS = 100;
/** How long a server bears silence. A view change on slow disks fits into it. */
export const TIMEOUT_MS = 1000;
const CHECKPOINT_EVERY = 80;

export class Replica {
  readonly others: readonly number[];
  readonly majority: number;
  machine: Machine;

  constructor(
    readonly node: Node<Message>,
    readonly log: Log,
  ) {
    this.others = node.servers.filter((server) => server !== node.id);
    this.majority = Math.floor(node.servers.length / 2) + 1;
    this.machine = new Machine(log.checkpoint);
  }

  /** The servers take turns as the primary. */
  get primaryId(): number {
    const servers = this.node.servers.toSorted((a, b) => a - b);
    return servers[(this.log.view - 1) % servers.length]!;
  }

  broadcast(message: Message): void {
    for (const server of this.others) this.node.send(server, message);
  }

  /** For a message that makes a promise about the disk. */
  sendWhenSynced(to: number, message: Message): void {
    this.log.disk.whenSynced(() => this.node.send(to, message));
  }

  /** Executes the entries up to `commit`, as far as the log has them. */
  execute(commit: number): void {
    const { log, machine } = this;
    if (commit <= machine.op) return;
    for (const entry of log.after(machine.op).slice(0, commit - machine.op)) machine.execute(entry);
    if (machine.op - log.checkpoint.op >= CHECKPOINT_EVERY) log.compact(machine.checkpoint());
  }

  /** Takes over the log of the current view. Its entries are executed when they are known to be committed. */
  adopt(history: History): void {
    this.log.replace(history);
    this.machine = new Machine(history.checkpoint);
  }
}
