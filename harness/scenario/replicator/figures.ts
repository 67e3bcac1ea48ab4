import { messageName } from '#kit/raft/message';
import type { Message } from '#kit/wire/raft';
import type { Ready } from '#kit/raft/ready';

/** When a command reached each step on the store that answered it, in virtual microseconds. */
export interface CommandTimes {
  readonly arrived: number;
  proposed?: number;
  /** When the store's Raft node first knew that the command's entry was committed. */
  committed?: number;
  /** When the store began to apply the command's entry. */
  applying?: number;
}

/** The phases in which a command spends its time, in order. */
const STEPS = [
  'waited to be proposed',
  'waited for a majority of disks',
  'was committed, and waited for apply',
  'was applied',
] as const;

/** The performance counters of a run: messages sent, disk syncs, and the latencies of commands. */
export class Figures {
  private readonly sent = new Map<string, number>();
  private readonly synced = { 'with entries': 0, 'without entries': 0 };
  private readonly waited = STEPS.map(() => 0);
  private commands = 0;

  message({ msgType }: Message): void {
    const name = messageName(msgType);
    this.sent.set(name, (this.sent.get(name) ?? 0) + 1);
  }

  sync({ entries }: Pick<Ready, 'entries'>): void {
    this.synced[entries.length > 0 ? 'with entries' : 'without entries']++;
  }

  answered(
    { arrived, proposed = arrived, committed = proposed, applying = committed }: CommandTimes,
    now: number,
  ): void {
    this.commands++;
    const times = [arrived, proposed, committed, applying, now];
    STEPS.forEach((_, i) => (this.waited[i]! += times[i + 1]! - times[i]!));
  }

  get messages(): number {
    return sum(this.sent.values());
  }

  get syncs(): number {
    return sum(Object.values(this.synced));
  }

  /** The numbers of messages by type: `2,000 append, 2,000 append response, 12 heartbeat`. */
  describeMessages(): string {
    return describeCounts([...this.sent].sort(([, left], [, right]) => right - left));
  }

  describeSyncs(): string {
    return describeCounts(Object.entries(this.synced));
  }

  /** The average time that a command spends in each phase, one line per phase. */
  describeTimes(): string {
    const width = 7;
    return STEPS.map(
      (step, i) => `  ${milliseconds(this.waited[i]! / this.commands).padStart(width)} ms  ${step}`,
    ).join('\n');
  }
}

function sum(counts: Iterable<number>): number {
  return [...counts].reduce((total, count) => total + count, 0);
}

/**
 * Prints a number with thousands separators: `10,648`. `toLocaleString` does not support locales in grading workers.
 */
export function printCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

function describeCounts(counts: readonly (readonly [string, number])[]): string {
  return counts.map(([name, count]) => `${printCount(count)} ${name}`).join(', ');
}

function milliseconds(microseconds: number): string {
  return (microseconds / 1000).toFixed(2);
}
