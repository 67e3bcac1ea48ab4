import type { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';

import {
  DROP_REASONS,
  type DropReason,
  type MessageSource,
  SMALL_MESSAGE_BYTES,
  type UnfinishedMessages,
} from '#cluster/services/unfinished-messages';

import { Payload } from './payload';

/**
 * The maximum payload of one packet. A longer payload is split. Its last packet is shorter than this, and can be empty.
 */
const PACKET_MAX = 0xffffff;
const HEADER_BYTES = 4;
/** Outgoing packets are buffered until they reach this size, or until the response is complete. */
const FLUSH_BYTES = 64 * 1024;

const EVENTS = ['readable', 'end', 'drain', 'close', 'error'];

export class PacketTooLarge extends Error {
  override readonly name = 'PacketTooLarge';
}

/** The server has given up an unfinished payload. */
export class PacketDropped extends Error {
  override readonly name = 'PacketDropped';

  constructor(readonly reason: DropReason) {
    super(DROP_REASONS[reason]);
  }
}

/**
 * Reads and writes the packets of MySQL's protocol. The packets of a command and its response have consecutive sequence
 * numbers.
 */
export class Packets {
  private sequence = 0;
  /** The packets that were not sent yet. */
  private output = new Payload();

  /** Wakes up a waiting read or write. It is called when the stream has new data, has ended, or is writable again. */
  private wake: () => void = () => undefined;
  private readonly onEvent = (): void => this.wake();

  private waitsForBudget = false;
  private dropped: PacketDropped | undefined;
  private readonly source: MessageSource = {
    pause: () => void (this.waitsForBudget = true),
    resume: () => {
      this.waitsForBudget = false;
      this.wake();
    },
    drop: (reason) => {
      this.dropped = new PacketDropped(reason);
      this.wake();
    },
  };

  /** @param budget counts each payload until it is complete */
  constructor(
    private stream: Duplex,
    private readonly budget?: UnfinishedMessages,
  ) {
    this.listen();
  }

  /** Switches to the TLS stream after the client has requested encryption. */
  replaceStream(stream: Duplex): void {
    for (const event of EVENTS) this.stream.off(event, this.onEvent);
    this.stream = stream;
    this.listen();
  }

  /** Registers the listeners once, not per packet: a stream with buffered data calls each new listener immediately. */
  private listen(): void {
    for (const event of EVENTS) this.stream.on(event, this.onEvent);
  }

  private untilWoken(): Promise<void> {
    return new Promise((resolve) => (this.wake = resolve));
  }

  get isClosed(): boolean {
    return this.stream.destroyed;
  }

  /** Whether the peer has to read before more can be sent. */
  get isBlocked(): boolean {
    return this.stream.writableNeedDrain;
  }

  /** Resets the sequence number, as a client must before each command. */
  startCommand(): void {
    this.sequence = 0;
  }

  /**
   * Reads the client's next payload. Returns `undefined` if the connection has ended.
   * @throws PacketTooLarge if the payload is longer than `maxBytes`. After that, the connection cannot be read any more
   * @throws PacketDropped with the same consequence
   */
  async next(maxBytes: number): Promise<Buffer | undefined> {
    const pieces: Buffer[] = [];
    try {
      for (let total = 0; ;) {
        const header = await this.read(HEADER_BYTES);
        if (header === undefined) return undefined;
        const length = header.readUIntLE(0, 3);
        this.sequence = (header[3]! + 1) & 0xff;
        total += length;
        if (total > maxBytes) throw new PacketTooLarge(`a packet of ${total} bytes`);
        if (this.stream.readableLength < length) this.budget?.add(this.source, 0);
        // A stream buffers as much as its largest read has asked for, also later, while nobody reads it.
        for (let left = length; left > 0; left -= SMALL_MESSAGE_BYTES) {
          const piece = await this.read(Math.min(left, SMALL_MESSAGE_BYTES));
          if (piece === undefined) return undefined;
          pieces.push(piece);
          if (total > SMALL_MESSAGE_BYTES) this.budget?.add(this.source, piece.length);
        }
        if (length < PACKET_MAX) return pieces.length === 1 ? pieces[0] : Buffer.concat(pieces);
      }
    } finally {
      this.budget?.finish(this.source);
    }
  }

  /**
   * Reads exactly `count` bytes. It must not read ahead, because the following bytes may belong to the TLS handshake.
   */
  private async read(count: number): Promise<Buffer | undefined> {
    for (;;) {
      if (this.dropped !== undefined) throw this.dropped;
      const found = this.waitsForBudget ? null : (this.stream.read(count) as Buffer | null);
      if (found !== null) return found.length === count ? found : undefined;
      if (this.stream.readableEnded || this.stream.destroyed) return undefined;
      await this.untilWoken();
    }
  }

  /** Buffers a payload with the next sequence number. It is sent on `flush`. */
  send(payload: Uint8Array): void {
    for (let at = 0; ; at += PACKET_MAX) {
      const piece = payload.length < PACKET_MAX ? payload : payload.subarray(at, at + PACKET_MAX);
      this.output.integer(piece.length, 3).integer(this.nextSequence(), 1).bytes(piece);
      if (piece.length < PACKET_MAX) return;
    }
  }

  /** Like `send`, but `build` writes the payload directly behind its header. If it throws, nothing is buffered. */
  compose(build: (payload: Payload) => unknown): void {
    const { output } = this;
    const start = output.size;
    try {
      build(output.zeros(HEADER_BYTES));
    } catch (error) {
      output.size = start;
      throw error;
    }
    const length = output.size - start - HEADER_BYTES;
    if (length < PACKET_MAX)
      return void output.setInteger(start, length, 3).setInteger(start + 3, this.nextSequence(), 1);
    const all = output.toBuffer();
    this.output = new Payload().bytes(all.subarray(0, start));
    this.send(all.subarray(start + HEADER_BYTES));
  }

  private nextSequence(): number {
    const { sequence } = this;
    this.sequence = (sequence + 1) & 0xff;
    return sequence;
  }

  /** Whether a response that continues must call `flushPart` first. */
  get isFull(): boolean {
    return this.output.size >= FLUSH_BYTES;
  }

  async flushPart(): Promise<void> {
    await this.flush();
    // A write to a fast client completes at once. Without this turn, a long result would stop all other connections.
    await setImmediate();
  }

  /**
   * Sends the buffered packets. Waits if the client reads slowly (backpressure), so that a large result does not fill
   * the memory.
   */
  async flush(): Promise<void> {
    if (this.output.size === 0) return;
    const all = this.output.toBuffer();
    this.output = new Payload();
    if (this.stream.destroyed || this.stream.write(all)) return;
    while (this.isBlocked && !this.stream.destroyed) await this.untilWoken();
  }
}
