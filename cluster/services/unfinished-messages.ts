/**
 * The memory for messages that have begun to arrive. All connections of a server share it.
 *
 * Only bytes that have arrived count, so announcing a large message reserves nothing. A small message never waits. If
 * the shared memory is full, only a few large messages continue, and the others wait: their connections are not read.
 * A message that does not wait must make progress, or it is dropped. So senders that stop cannot hold up the others.
 */

const KIB = 1024;

/** A message never waits before it has more bytes than this. */
export const SMALL_MESSAGE_BYTES = 64 * KIB;
/** The number of large messages that continue although the shared memory is full. */
const OVERDRAFTS_MAX = 4;
/** The memory of a call or a connection, and of the object for each chunk of its message. */
const MESSAGE_OVERHEAD_BYTES = 16 * KIB;
const CHUNK_OVERHEAD_BYTES = 256;

/** Deadlines count ticks. So a pause of this process is not mistaken for silence of the senders. */
const TICK_MS = 1_000;
/** The minimum rate of a message, and that of a large one while others wait. */
const USUAL_RATE = { bytes: 64 * KIB, ticks: 30 };
const URGENT_RATE = { bytes: 256 * KIB, ticks: 2 };

export type DropReason = 'slow' | 'full';

export const DROP_REASONS: Readonly<Record<DropReason, string>> = {
  slow: 'the rest of the message did not arrive in time',
  full: 'the server has no memory for more unfinished messages: send fewer at the same time',
};

/** A connection or a stream. It has at most one unfinished message. */
export interface MessageSource {
  pause(): void;
  resume(): void;
  /** Ends the source, and frees its message. */
  drop(reason: DropReason): void;
}

export interface UnfinishedLimits {
  /** Large messages wait while all messages together have more bytes. */
  readonly sharedBytes: number;
  readonly messageBytesMax: number;
}

class RateCheck {
  private bytes = 0;
  private ticks = 0;

  constructor(private readonly rate: typeof USUAL_RATE) {}

  add(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes >= this.rate.bytes) this.bytes = this.ticks = 0;
  }

  /** @returns whether the message is still in time */
  tick(): boolean {
    return ++this.ticks <= this.rate.ticks;
  }
}

class UnfinishedMessage {
  bytes = 0;
  /** The bytes with their overhead. */
  memoryBytes = 0;
  readonly usual = new RateCheck(USUAL_RATE);
  readonly urgent = new RateCheck(URGENT_RATE);
}

export class UnfinishedMessages {
  /** The message that has been silent for the longest time is first. */
  private readonly messages = new Map<MessageSource, UnfinishedMessage>();
  /** The paused sources, in the order of their arrival. */
  private readonly waiting = new Set<MessageSource>();
  private readonly overdrafts = new Set<MessageSource>();
  private usedBytes = 0;
  /** Beyond this, waiting is not enough, because there are too many messages. */
  private readonly bytesMax: number;
  private isTicking = false;

  /** @param setTimer its timers must not keep the process alive */
  constructor(
    private readonly limits: UnfinishedLimits,
    private readonly setTimer: (delayMs: number, callback: () => void) => unknown,
  ) {
    this.bytesMax = 2 * limits.sharedBytes + OVERDRAFTS_MAX * limits.messageBytesMax;
  }

  /** Counts a chunk of the source's message, or begins a message. It may pause or drop this source, and drop others. */
  add(source: MessageSource, bytes: number): void {
    const known = this.messages.get(source);
    const message = known ?? new UnfinishedMessage();
    this.messages.delete(source);
    this.messages.set(source, message);
    const memoryBytes = bytes + (known === undefined ? MESSAGE_OVERHEAD_BYTES : CHUNK_OVERHEAD_BYTES);
    message.bytes += bytes;
    message.memoryBytes += memoryBytes;
    this.usedBytes += memoryBytes;
    message.usual.add(bytes);
    message.urgent.add(bytes);
    this.keepTicking();

    if (this.usedBytes <= this.limits.sharedBytes) return;
    if (message.bytes > SMALL_MESSAGE_BYTES && !this.overdrafts.has(source)) this.overdraftOrPause(source);
    for (const silent of this.messages.keys()) {
      if (this.usedBytes <= this.bytesMax) break;
      this.drop(silent, 'full');
    }
  }

  /** Forgets the source's message, because it is complete, or the source has ended. */
  finish(source: MessageSource): void {
    const message = this.messages.get(source);
    if (message === undefined) return;
    this.messages.delete(source);
    this.overdrafts.delete(source);
    this.usedBytes -= message.memoryBytes;
    if (this.waiting.delete(source)) source.resume();
    for (const next of this.waiting) {
      if (this.usedBytes > this.limits.sharedBytes) {
        if (this.overdrafts.size >= OVERDRAFTS_MAX) break;
        this.overdrafts.add(next);
      }
      this.waiting.delete(next);
      next.resume();
    }
  }

  private overdraftOrPause(source: MessageSource): void {
    if (this.overdrafts.size < OVERDRAFTS_MAX) return void this.overdrafts.add(source);
    this.waiting.add(source);
    source.pause();
  }

  private drop(source: MessageSource, reason: DropReason): void {
    source.drop(reason);
    this.finish(source);
  }

  private keepTicking(): void {
    if (this.isTicking || this.messages.size === 0) return;
    this.isTicking = true;
    this.setTimer(TICK_MS, () => this.tick());
  }

  private tick(): void {
    const late: MessageSource[] = [];
    for (const [source, { bytes, usual, urgent }] of this.messages) {
      if (this.waiting.has(source)) continue;
      const isInTheWay = this.waiting.size > 0 && bytes > SMALL_MESSAGE_BYTES;
      if (!usual.tick() || (isInTheWay && !urgent.tick())) late.push(source);
    }
    for (const source of late) this.drop(source, 'slow');
    this.isTicking = false;
    this.keepTicking();
  }
}
