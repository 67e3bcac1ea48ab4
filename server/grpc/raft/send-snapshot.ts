import { type ClientWritableStream, Metadata } from '@grpc/grpc-js';
import type { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import { EMPTY_BYTES } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import { MAX_SNAPSHOT_CHUNK_BYTES } from '#kit/transport';
import { Unavailable } from '#kit/unavailable';
import type { RaftMessage, SnapshotChunk } from '#kit/wire/raft-server';
import type { StoreChannel } from '#server/grpc/channel/store-channel';

/** The timeout for connecting to the receiver, in milliseconds. */
const CONNECT_TIMEOUT_MS = 1_000;
/** The size of the first message of the stream, in bytes. */
const FIRST_PIECE_BYTES = 64 * 1024;
/**
 * After a message that was sent within this many milliseconds, the size doubles, up to a whole chunk. After a slower
 * one it halves. A stream sends one message per turn of the event loop, so on a busy store small messages would be
 * slower than the writes with which the follower must catch up.
 */
const QUICK_PIECE_MS = 1_000;
/**
 * The timeout for one message of the stream, and for the response, in milliseconds. It is not per chunk, because a
 * whole chunk can take longer on a slow network.
 */
const PIECE_TIMEOUT_MS = 10_000;

/**
 * Sends a snapshot on its own stream: the message, the chunks, and a chunk without data as the end mark. A stream that
 * broke has no end mark. See `Transport.sendSnapshot`.
 */
export async function sendSnapshot(
  channel: StoreChannel,
  message: RaftMessage,
  chunks: AsyncIterable<Uint8Array>,
  headers: Metadata = new Metadata(),
): Promise<void> {
  let transfer: Transfer | undefined;
  try {
    // The transfer begins inside the loop, so that the iterator is closed even if the store is down.
    for await (const chunk of chunks) {
      checkSize(chunk);
      transfer ??= await Transfer.begin(channel, message, headers);
      await transfer.writeData(chunk);
    }
    transfer ??= await Transfer.begin(channel, message, headers);
    await transfer.write({ message: undefined, data: EMPTY_BYTES });
    await transfer.finish();
  } catch (error) {
    transfer?.cancel();
    throw error;
  }
}

class Transfer {
  private readonly call: ClientWritableStream<SnapshotChunk>;
  private readonly answered: Promise<void>;
  private isFinished = false;
  private pieceBytes = FIRST_PIECE_BYTES;

  static async begin(channel: StoreChannel, message: RaftMessage, headers: Metadata): Promise<Transfer> {
    const connection = await channel.connectWithin(CONNECT_TIMEOUT_MS);
    if (connection?.isOpen !== true) throw new Unavailable('cannot send the snapshot: the store is down');
    const transfer = new Transfer(connection.client, headers);
    await transfer.write({ message, data: EMPTY_BYTES });
    return transfer;
  }

  private constructor(client: TinyKvClient, headers: Metadata) {
    let end: (error: Error | null) => void;
    this.answered = new Promise((resolve, reject) => {
      end = (error) =>
        error === null && this.isFinished
          ? resolve()
          : reject(new Unavailable(error?.message ?? 'the receiver ended the stream of the snapshot'));
    });
    this.answered.catch(() => undefined);
    this.call = client.snapshot(headers, (error) => end(error));
    this.call.on('error', () => undefined);
  }

  async writeData(chunk: Uint8Array): Promise<void> {
    for (let from = 0; from < chunk.length;) {
      const data = chunk.subarray(from, (from += this.pieceBytes));
      const began = performance.now();
      await this.write({ message: undefined, data });
      if (performance.now() - began > QUICK_PIECE_MS)
        this.pieceBytes = Math.max(FIRST_PIECE_BYTES, this.pieceBytes / 2);
      else if (data.length === this.pieceBytes)
        this.pieceBytes = Math.min(MAX_SNAPSHOT_CHUNK_BYTES, this.pieceBytes * 2);
    }
  }

  /** Completes when the message was sent. */
  write(chunk: SnapshotChunk): Promise<void> {
    return this.inTime(new Promise((resolve) => this.call.write(chunk, () => resolve())));
  }

  /** Completes when the receiver has the complete snapshot. */
  async finish(): Promise<void> {
    this.isFinished = true;
    this.call.end();
    await this.inTime(this.answered);
  }

  cancel(): void {
    this.call.cancel();
  }

  private async inTime(step: Promise<void>): Promise<void> {
    const timer = setTimeout(() => this.call.cancel(), PIECE_TIMEOUT_MS);
    try {
      await Promise.race([step, this.answered]);
    } finally {
      clearTimeout(timer);
    }
  }
}

function checkSize(chunk: Uint8Array): void {
  if (chunk.length > 0 && chunk.length <= MAX_SNAPSHOT_CHUNK_BYTES) return;
  throw new TypeKVError(
    'InvalidArgument',
    `a snapshot chunk has ${chunk.length} bytes; it must have 1 to ${MAX_SNAPSHOT_CHUNK_BYTES}`,
  );
}
