import { MICROSECONDS_PER_MILLISECOND, type Simulation } from '#harness/simulation/simulation';

/**
 * The kinds of waits of a node. Each can be late on its own in a real process, because a disk, a peer or the operating
 * system is slow. A request that waits for a latch or a barrier is late if the request before it is.
 *
 * - `request`: a call has arrived, and the node has not begun to handle it.
 * - `answer`: the node has handled a call, and its answer has not left.
 * - `reply`: the node has called another one, such as the scheduler, and waits for the result.
 *
 * Replay files name a kind by its position, so add new kinds at the end.
 */
export const WAIT_KINDS = ['disk read', 'disk write', 'timer', 'request', 'answer', 'reply'] as const;

export type WaitKind = (typeof WAIT_KINDS)[number];

export interface Wait {
  readonly kind: WaitKind;
  /** Tells waits of one kind apart: the method of a call, the column family of a read, a timer's microseconds. */
  readonly name: string | number;
}

/** Says which wait to hold. */
export interface WaitChoice {
  /** An index into `WAIT_KINDS`. */
  readonly wait: number;
  /**
   * The first wait with the n-th name is held, counted from 1. Counting names instead of waits gives a rare call the
   * same chance as a frequent one.
   */
  readonly nthName: number;
}

interface Hold {
  readonly names: Set<Wait['name']>;
  held?: { readonly wait: Wait; readonly since: number; readonly resume: () => void };
}

/** Keeps single waits of a node from ending, while everything else on the node continues. */
export class HeldWaits {
  private readonly holds = new Map<WaitChoice, Hold>();

  constructor(
    private readonly simulation: Simulation,
    private readonly actor: string,
    private readonly onHold?: () => void,
  ) {}

  get isHolding(): boolean {
    return [...this.holds.values()].some(({ held }) => held !== undefined);
  }

  /** Holds the next wait that fits, until `release`. */
  hold(choice: WaitChoice): void {
    this.holds.set(choice, { names: new Set() });
  }

  release(choice: WaitChoice): void {
    const held = this.holds.get(choice)?.held;
    this.holds.delete(choice);
    if (held === undefined) return;
    const { simulation, actor } = this;
    const heldMs = Math.round((simulation.now - held.since) / MICROSECONDS_PER_MILLISECOND);
    const what = (): string => `${actor} continues after ${describeWait(held.wait)} was held for ${heldMs} ms`;
    simulation.note(actor, 'fault', () => ({ what: what(), heldMs }));
    held.resume();
  }

  /** Call it when a wait is about to end. If the result is true, the wait is held, and `resume` is called later. */
  takes(wait: Wait, resume: () => void): boolean {
    if (this.holds.size === 0) return false;
    for (const [choice, hold] of this.holds) {
      if (hold.held !== undefined || WAIT_KINDS[choice.wait] !== wait.kind) continue;
      if (hold.names.add(wait.name).size < choice.nthName) continue;
      hold.held = { wait, since: this.simulation.now, resume };
      this.simulation.note(this.actor, 'fault', () => ({ what: `${describeWait(wait)} is held on ${this.actor}` }));
      this.onHold?.();
      return true;
    }
    return false;
  }

  /** Forgets the held waits of an incarnation that has ended. */
  forget(): void {
    for (const [choice, { held }] of this.holds) if (held !== undefined) this.holds.delete(choice);
  }
}

function describeWait({ kind, name }: Wait): string {
  switch (kind) {
    case 'disk read':
      return `a disk read (${name})`;
    case 'disk write':
      return `a disk write (${name})`;
    case 'timer':
      return `a timer of ${Math.round(Number(name) / 100) / 10} ms`;
    case 'request':
      return `the request ${name}`;
    case 'answer':
      return `the answer to ${name}`;
    case 'reply':
      return `the reply to its call ${name}`;
  }
}
