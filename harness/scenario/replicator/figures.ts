import { messageName } from '#kit/raft/message';
import type { Message } from '#kit/wire/raft';
import type { Ready } from '#kit/raft/ready';

/** When a command reached each step on the store that answered it, in virtual microseconds. */
export interface CommandTimes {
  readonly arrived: number;
  proposed?: number;
  /** The first time that the store's Raft node knew that its entry is committed. */
  committed?: number;
  /** The store applied its entry from here on. */
  applying?: number;
}

/** Where the time of a command can go, in this order. */
const STEPS = [
  'waited to be proposed',
  'waited for a majority of disks',
  'was committed, and waited for apply',
  'was applied',
] as const;

/** The cost of a run: what stores have sent and synced, and how long commands took. Counted by the host. */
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

  /** `2,000 append, 2,000 append response, 12 heartbeat`. */
  describeMessages(): string {
    return describeCounts([...this.sent].sort(([, left], [, right]) => right - left));
  }

  describeSyncs(): string {
    return describeCounts(Object.entries(this.synced));
  }

  /** One line per step: the average time of a command in it. */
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

/** `10,648`. In the workers of a grade, `toLocaleString` knows no locales. */
export function printCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

function describeCounts(counts: readonly (readonly [string, number])[]): string {
  return counts.map(([name, count]) => `${printCount(count)} ${name}`).join(', ');
}

function milliseconds(microseconds: number): string {
  return (microseconds / 1000).toFixed(2);
}
