/** Goal: unfinished messages have bounded memory, and only senders that stop lose theirs. Method: fake senders. */
import { type DropReason, type MessageSource, UnfinishedMessages } from './unfinished-messages';

const KIB = 1024;
const MIB = 1024 * KIB;

class Sender implements MessageSource {
  sentBytes = 0;
  isPaused = false;
  outcome: DropReason | 'complete' | undefined;

  /** @param stopsAt the sender sends no more than this */
  constructor(
    readonly bytes: number,
    readonly stopsAt = bytes,
    readonly chunkBytes = 64 * KIB,
  ) {}

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
  }

  drop(reason: DropReason): void {
    this.outcome = reason;
  }
}

const many = (count: number, ...sizes: ConstructorParameters<typeof Sender>): Sender[] =>
  Array.from({ length: count }, () => new Sender(...sizes));
const outcomesOf = (senders: readonly Sender[]): unknown[] => [...new Set(senders.map(({ outcome }) => outcome))];

class Server {
  peakBytes = 0;
  private readonly senders: Sender[] = [];
  private timer: (() => void) | undefined;
  private readonly budget = new UnfinishedMessages(
    { sharedBytes: 8 * MIB, messageBytesMax: 2 * MIB },
    (_, callback) => (this.timer = callback),
  );

  /** Each sender that is not paused sends 16 chunks per second. */
  run(seconds: number, added: readonly Sender[] = []): void {
    this.senders.push(...added);
    for (let round = 1; round <= 16 * seconds; round++) {
      const open = this.senders.filter(({ outcome }) => outcome === undefined);
      for (const sender of open) this.send(sender);
      this.peakBytes = Math.max(
        this.peakBytes,
        open.reduce((sum, each) => sum + (each.outcome ? 0 : each.sentBytes), 0),
      );
      if (round % 16 === 0) this.fireTimer();
    }
  }

  private send(sender: Sender): void {
    const bytes = Math.min(sender.chunkBytes, sender.stopsAt - sender.sentBytes);
    if (bytes === 0 || sender.isPaused || sender.outcome !== undefined) return;
    sender.sentBytes += bytes;
    if (sender.sentBytes < sender.bytes) return this.budget.add(sender, bytes);
    sender.outcome = 'complete';
    this.budget.finish(sender);
  }

  private fireTimer(): void {
    const { timer } = this;
    this.timer = undefined;
    timer?.();
  }
}

test('many large messages at once all arrive, within the budget', () => {
  const [server, senders] = [new Server(), many(80, 2 * MIB)];
  server.run(60, senders);
  expect(outcomesOf(senders)).toEqual(['complete']);
  expect(server.peakBytes).toBeLessThanOrEqual(24 * MIB);
});

test.each([
  ['stops', new Sender(MIB, MIB / 2)],
  ['trickles', new Sender(MIB, MIB, 10)],
])('a message that %s is dropped after 30 s', (_, sender) => {
  const server = new Server();
  server.run(30, [sender]);
  expect(sender.outcome).toBeUndefined();
  server.run(1);
  expect(sender.outcome).toBe('slow');
});

test('a slow message that makes progress may take minutes', () => {
  const sender = new Sender(MIB, MIB, 256);
  new Server().run(256, [sender]);
  expect(sender.outcome).toBe('complete');
});

test('senders that have stopped delay no small message, and a large one only for seconds', () => {
  const server = new Server();
  server.run(2, many(8, 2 * MIB, 2 * MIB - 1));
  const [small, large] = [new Sender(60 * KIB, 60 * KIB, 4 * KIB), new Sender(2 * MIB)];
  server.run(1, [small, large]);
  expect([small.outcome, large.isPaused]).toEqual(['complete', true]);
  server.run(8);
  expect(large.outcome).toBe('complete');
});

test('of too many small unfinished messages, the oldest are dropped', () => {
  const [server, stopped, honest] = [
    new Server(),
    many(2_000, 64 * KIB, 60 * KIB),
    new Sender(60 * KIB, 60 * KIB, KIB),
  ];
  server.run(4, [...stopped, honest]);
  expect([stopped[0]!.outcome, honest.outcome]).toEqual(['full', 'complete']);
  expect(server.peakBytes).toBeLessThanOrEqual(24 * MIB);
});
