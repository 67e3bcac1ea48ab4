/** Counts the unfinished messages of a gRPC call. grpc-js collects a message without a budget or a deadline. */
import { constants, type ServerHttp2Stream } from 'node:http2';
import { ServerInterceptingCall, type ServerInterceptingCallInterface, status } from '@grpc/grpc-js';

import { payloadBytes } from '#cluster/services/payload-bytes';
import {
  DROP_REASONS,
  type DropReason,
  type MessageSource,
  type UnfinishedMessages,
} from '#cluster/services/unfinished-messages';
import { streamOf } from './base-call';

/** A message begins with a byte that says whether it is compressed, and with its length in 4 bytes. */
const PREFIX_BYTES = 5;

/** Finds the ends of messages in the data of a stream. */
class MessageBoundaries {
  private prefixBytes = 0;
  private bytesLeft = 0;

  /** @returns how many bytes at the beginning of the chunk belong to messages that are now complete */
  read(chunk: Buffer): number {
    let completeBytes = 0;
    for (let at = 0; at < chunk.length;) {
      if (this.prefixBytes < PREFIX_BYTES) {
        if (this.prefixBytes++ > 0) this.bytesLeft = 256 * this.bytesLeft + chunk[at]!;
        at++;
      } else {
        const bytes = Math.min(this.bytesLeft, chunk.length - at);
        this.bytesLeft -= bytes;
        at += bytes;
      }
      if (this.prefixBytes < PREFIX_BYTES || this.bytesLeft > 0) continue;
      this.prefixBytes = 0;
      completeBytes = at;
    }
    return completeBytes;
  }
}

/**
 * @param call the call that the first interceptor gets.
 * @param isStream whether the call has many requests. grpc-js keeps a single one until the client ends its side, so
 *   that request is unfinished from the headers to the end
 */
export function countedCall(
  call: ServerInterceptingCallInterface,
  isStream: boolean,
  messages: UnfinishedMessages,
): ServerInterceptingCall {
  const unfinished = new UnfinishedCall(call, isStream, messages);
  const onReceiveMessage = (request: unknown, next: (request: unknown) => void): void => {
    if (!isStream) unfinished.addDecompressed(request);
    next(request);
  };
  return new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMessage }) });
}

/** Counts all messages of a stream as one, because its handler keeps them until the end. */
export function countWholeStream(call: ServerInterceptingCallInterface, messages: UnfinishedMessages): void {
  void new UnfinishedCall(call, false, messages);
}

class UnfinishedCall implements MessageSource {
  private readonly stream: ServerHttp2Stream;
  private isOver = false;
  private isCompressed: boolean | undefined;

  constructor(
    private readonly call: ServerInterceptingCallInterface,
    isStream: boolean,
    private readonly messages: UnfinishedMessages,
  ) {
    this.stream = streamOf(call);
    const boundaries = isStream ? new MessageBoundaries() : undefined;
    // grpc-js has paused the stream, so a listener does not start it.
    this.stream.on('data', (chunk: Buffer) => {
      this.isCompressed ??= chunk[0] === 1;
      const completeBytes = boundaries?.read(chunk) ?? 0;
      if (completeBytes > 0) messages.finish(this);
      if (completeBytes < chunk.length) this.add(chunk.length - completeBytes);
    });
    const end = (): void => {
      this.isOver = true;
      messages.finish(this);
    };
    this.stream.on('end', end).on('close', end);
    if (!isStream) this.add(0);
  }

  /** A few compressed bytes can become a large request. */
  addDecompressed(request: unknown): void {
    if (this.isCompressed === true) this.add(payloadBytes(request));
  }

  private add(bytes: number): void {
    if (!this.isOver) this.messages.add(this, bytes);
  }

  /** Node then withholds only the window of this stream, so the other calls of the connection continue. */
  pause(): void {
    this.stream.pause();
  }

  resume(): void {
    this.stream.resume();
  }

  drop(reason: DropReason): void {
    this.isOver = true;
    const isAnswered = this.stream.headersSent;
    if (!isAnswered) this.call.sendStatus({ code: status.RESOURCE_EXHAUSTED, details: DROP_REASONS[reason] });
    // The stream keeps the message until it is destroyed. `close` would wait for a client that does not read.
    setImmediate(() => {
      this.stream.close(isAnswered ? constants.NGHTTP2_ENHANCE_YOUR_CALM : constants.NGHTTP2_NO_ERROR);
      this.stream.destroy();
    });
  }
}
