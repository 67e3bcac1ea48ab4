import { type Choices, purpose } from '#harness/simulation/choices/choices';

const AMONG = purpose('ghosts: among which messages');
const AGE_MAX = purpose('ghosts: how old at most');
const AGE = purpose('ghosts: how old');

interface PastMessage {
  readonly sentAtMs: number;
  /** Whether a copy has reached the receiver. */
  readonly isDelivered: boolean;
}

/**
 * Everything that was sent on one link, by type. A type is only a label here. Bugs tend to hide in rare types, such as
 * votes and snapshots, so faults treat all types alike instead of all messages.
 */
export class PastMessages<Sent extends PastMessage> {
  private readonly byType = new Map<string, Sent[]>();
  private count = 0;
  private picks = 0;

  constructor(
    private readonly choices: Choices,
    private readonly linkKey: number,
  ) {}

  add(type: string, sent: Sent): void {
    const ofType = this.byType.get(type);
    if (ofType === undefined) this.byType.set(type, [sent]);
    else ofType.push(sent);
    this.count++;
  }

  /** How many times rarer than the average type this one is. The mean over all messages is 1. */
  rarity(type: string): number {
    return this.count / (this.byType.size * (this.byType.get(type)?.length ?? 1)) || 1;
  }

  /** Picks one message of each type, among those that were sent before `beforeMs`. */
  pick(beforeMs: number): Sent[] {
    return [...this.byType.values()].flatMap((ofType) => {
      const older = beforeMs === Infinity ? ofType : ofType.filter(({ sentAtMs }) => sentAtMs < beforeMs);
      return older.length === 0 ? [] : [this.pickFrom(older)];
    });
  }

  /** Prefers messages that have never arrived. Each order of magnitude of the age is equally likely. */
  private pickFrom(all: readonly Sent[]): Sent {
    const ordinal = ++this.picks;
    const choose = (what: typeof AGE, bound: number): number => this.choices.choose(what, this.linkKey, ordinal, bound);
    const missed = choose(AMONG, 3) === 0 ? all.filter(({ isDelivered }) => !isDelivered) : [];
    const candidates = missed.length > 0 ? missed : all;
    const ageMax = Math.min(candidates.length, 2 << choose(AGE_MAX, 32 - Math.clz32(candidates.length)));
    return candidates.at(-1 - choose(AGE, ageMax))!;
  }
}
