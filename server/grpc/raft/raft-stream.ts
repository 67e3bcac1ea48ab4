import type { ClientWritableStream, ServiceError } from '@grpc/grpc-js';
import { TinyKvService } from '#cluster/services/gen/tinykvpb';
import { BatchRaftMessage, type Done, type RaftMessage } from '#kit/wire/raft-server';
import type { FrameSocket } from '#server/grpc/frames/frame-socket';
import { askingForFrames, moveToFrames } from '#server/grpc/frames/move-to-frames';
import { encodeMessage } from '#server/grpc/encode-message';
import { asBuffer } from '#server/grpc/grpc-adapters';
import { callProblem, CLOSED, NO_ANSWER } from '#server/grpc/channel/causes';
import type { RelayedConnection } from '#server/grpc/channel/relayed-connection';
import type { StoreChannel } from '#server/grpc/channel/store-channel';
import { metadataOf, type Sender } from '#server/grpc/store-address';
import { takeBatch } from '#server/grpc/batch-writer';

/**
 * The limits of the send queue to one store, in bytes and in messages. They hold the appends of several round trips. A
 * longer queue would not help, because Raft retransmits lost messages.
 */
const MAX_QUEUED_BYTES = 32 * 1024 * 1024;
export const MAX_QUEUED_MESSAGES = 4_096;

/**
 * The delay before a broken stream is reopened, in milliseconds. It prevents a busy loop if a store accepts connections
 * but rejects streams.
 */
const REOPEN_DELAY_MS = 100;

/** The same after a wrong store or a refusal. A store never gives up, because the right one may return there. */
const WRONG_STORE_DELAY_MS = 1_000;

/**
 * The stream of Raft messages to one store. The first message opens it. If it breaks, it is reopened after a delay.
 *
 * `send` never blocks: it drops messages while the store is down or the queue is full. Messages that are queued
 * together are sent as one batch, because gRPC's cost per message hardly depends on its size. The stream moves to
 * frames if the other store offers them.
 */
export class RaftStream {
  /** Whether the stream is open or connecting. Messages are queued in both cases. */
  private isActive = false;
  private call: ClientWritableStream<Uint8Array> | undefined;
  private frames: FrameSocket | undefined;
  /**
   * The unsent messages, each encoded as a batch of one. In protobuf, concatenating them gives the encoding of one
   * larger batch.
   */
  private queue: Uint8Array[] = [];
  private queuedBytes = 0;
  private isBlocked = false;
  /** For each message of `queue`, its name from `nameOfAppend`. */
  private queuedNames: (string | undefined)[] = [];
  /** The names of the appends that are queued or being written, for deduplication. */
  private unsent = new Set<string | undefined>();
  private pausedUntil = 0;
  /** Why the attempts to connect fail. It is reported once, not for each attempt. */
  private reported: string | undefined;

  /**
   * @param sender this store's id and address
   * @param lost called when the stream has ended or could not be opened; with a reason, unless the other store closed
   *   it normally
   */
  constructor(
    private readonly channel: StoreChannel,
    private readonly sender?: Sender,
    private readonly lost: (reason: string | undefined) => void = () => undefined,
  ) {}

  send(message: RaftMessage): void {
    if (!this.isActive && performance.now() >= this.pausedUntil && !this.channel.isDown) void this.connect();
    if (!this.isActive || this.queue.length >= MAX_QUEUED_MESSAGES || this.queuedBytes >= MAX_QUEUED_BYTES) return;
    const name = nameOfAppend(message);
    if (name !== undefined && this.unsent.has(name)) return;
    if (this.queue.length === 0) queueMicrotask(() => this.flush());
    // Encoded immediately, because the sender may modify the message afterwards.
    const bytes = encodeMessage(BatchRaftMessage, { messages: [message] });
    this.unsent.add(name);
    this.queuedNames.push(name);
    this.queue.push(bytes);
    this.queuedBytes += bytes.length;
  }

  /** Closes the stream. Later messages are dropped. */
  close(): void {
    this.pausedUntil = Infinity;
    this.call?.cancel();
  }

  private async connect(): Promise<void> {
    this.isActive = true;
    const connection = await this.channel.connect();
    if (connection?.isOpen === true) return this.open(connection);
    const { kind, reason } = this.channel.problem ?? CLOSED;
    if (kind !== this.reported) this.report(reason);
    this.reported = kind;
    this.reset();
  }

  private open(connection: RelayedConnection): void {
    const { path, responseDeserialize } = TinyKvService.batchRaft;
    const call = connection.client.makeClientStreamRequest<Uint8Array, Done>(
      path,
      asBuffer,
      responseDeserialize,
      askingForFrames(metadataOf(this.sender)),
      {},
      (error) => this.ended(connection, error),
    );
    const unblock = (): void => {
      if (call === this.call) this.isBlocked = false;
      this.flush();
    };
    call.on('drain', unblock);
    void moveToFrames(call, connection.target, (frames) => {
      if (call !== this.call) return frames.destroy();
      this.frames = frames;
      frames.on('drain', unblock);
      // Ending the stream, instead of cancelling it, lets its status tell whether the other store has stopped.
      frames.on('close', () => (frames.wasSilent ? call.cancel() : call.end()));
    });
    // Ignore the event: the callback above receives the same error.
    call.on('error', () => undefined);
    this.call = call;
    this.reported = undefined;
    this.flush();
  }

  private flush(): void {
    while (this.call !== undefined && this.queue.length > 0 && !this.isBlocked) {
      const batch = takeBatch(this.queue);
      this.queuedBytes -= batch.length;
      const { unsent } = this;
      const names = this.queuedNames.splice(0, this.queuedNames.length - this.queue.length);
      this.isBlocked = !(this.frames ?? this.call).write(batch, () => names.forEach((name) => unsent.delete(name)));
    }
  }

  /** Called when the stream has ended, with or without an error. The next stream is opened after a delay. */
  private ended(connection: RelayedConnection, error: ServiceError | null): void {
    this.report(connection.wasSilent || this.frames?.wasSilent === true ? NO_ANSWER : error?.details);
    this.reset();
    const kind = error && callProblem(error).kind;
    const delayMs = kind === 'wrong-store' || kind === 'access' ? WRONG_STORE_DELAY_MS : REOPEN_DELAY_MS;
    this.pausedUntil = Math.max(this.pausedUntil, performance.now() + delayMs);
  }

  private report(reason: string | undefined): void {
    if (this.pausedUntil !== Infinity) this.lost(reason);
  }

  private reset(): void {
    this.frames?.destroy();
    this.call = this.frames = undefined;
    this.queue = [];
    this.queuedNames = [];
    this.unsent = new Set();
    this.queuedBytes = 0;
    this.isActive = this.isBlocked = false;
  }
}

/**
 * A deduplication key for an append with entries; `undefined` for all other messages. Raft retransmits an append at
 * each heartbeat until it is answered. While the original is still queued, a copy would only add to the delay. The
 * copies of many regions would fill the queue, and a store that is far behind would get little else.
 */
function nameOfAppend({ regionId, message }: RaftMessage): string | undefined {
  if (message === undefined || message.entries.length === 0) return undefined;
  const { to, term, entries } = message;
  return `${regionId} ${to} ${term} ${entries[0]!.index} ${entries.length}`;
}

/** An entry may share a buffer up to this size with other messages. */
const SHARED_BUFFER_BYTES_MAX = 16 * 1024;

/**
 * Copies the small entries of a large batch that has arrived. Their data are views of the batch's buffer, so a small
 * entry in a log would keep the large values of other regions in memory.
 */
export function detachEntries(messages: readonly RaftMessage[]): void {
  for (const { message } of messages)
    for (const entry of message?.entries ?? [])
      if (entry.data.buffer.byteLength > Math.max(SHARED_BUFFER_BYTES_MAX, 2 * entry.data.length))
        entry.data = new Uint8Array(entry.data);
}
