import type { Findings } from './findings';
import { type Commands, type RunningCommand, until } from './machines/commands';
import { differences, type Entries } from './snapshots';
import { sumProblem } from './transfers';

/** A line of `typekv changefeed --resolved`. */
type FeedLine =
  | { readonly resolved: string }
  | { readonly key: string; readonly value: string | null; readonly timestamp: string };

/**
 * Applies the output of a change feed to a copy of the data. The changes must be in order, each transaction must be
 * whole, and in the end the copy must equal the data.
 */
export class FeedCheck {
  changes = 0;
  private readonly copy = new Map<string, string>();
  private resolved = 0n;
  /** The commit timestamp of the last change. */
  private last = 0n;
  private command: RunningCommand | undefined;

  constructor(private readonly findings: Findings) {}

  /** Starts one feed for the whole run. It has to follow the cluster when the stores of `directory` have left. */
  start(commands: Commands, directory: string, solution: string, networkPort: number): void {
    const words = ['changefeed', '--directory', directory, '--from', 0, '--resolved', '--solution', solution];
    this.command = commands.start('the change feed', words, {
      network: { client: 'feed', networkPort },
      output: (line) => this.read(line),
    });
  }

  read(text: string): void {
    const line = parse(text);
    if (line === undefined) return this.findings.add(`the change feed printed a line that is no change: ${text}`);
    if ('resolved' in line) {
      this.checkWhole();
      this.resolved = BigInt(line.resolved);
      return;
    }
    const timestamp = BigInt(line.timestamp);
    if (timestamp <= this.resolved || timestamp < this.last)
      this.findings.add(`the change feed printed ${line.key} at ${timestamp}, after a later timestamp`);
    if (timestamp !== this.last) this.checkWhole();
    this.last = timestamp;
    this.changes++;
    if (line.value === null) this.copy.delete(line.key);
    else this.copy.set(line.key, line.value);
  }

  /** @throws StepFailed if the feed has ended */
  hasReached(timestamp: bigint): boolean {
    this.command!.requireRunning();
    return this.resolved >= timestamp;
  }

  /**
   * Waits until the feed has reached `timestamp`. It may take any time while it advances.
   * @throws StepFailed if it has ended, or makes no progress
   */
  async reaches(timestamp: bigint): Promise<void> {
    while (this.resolved < timestamp) {
      const before = this.resolved;
      await until('the change feed does not advance', () => {
        this.command!.requireRunning();
        return this.resolved > before;
      });
    }
  }

  /** @param data the data of transactions, after the last of them has ended */
  compare(data: Entries): void {
    for (const line of differences(data, this.copy)) this.findings.add(`the result of the change feed ${line}`);
  }

  private checkWhole(): void {
    const problem = this.copy.size === 0 ? undefined : sumProblem(this.copy);
    if (problem !== undefined) this.findings.add(`the change feed led to ${problem}`);
  }
}

function parse(text: string): FeedLine | undefined {
  try {
    const line = JSON.parse(text) as FeedLine;
    return /^\d+$/.test('resolved' in line ? line.resolved : line.timestamp) ? line : undefined;
  } catch {
    return undefined;
  }
}
