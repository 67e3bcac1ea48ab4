/**
 * All uses of the private members of grpc-js's `BaseServerInterceptingCall`, which the first interceptor gets. Its
 * public API shows only whole messages. The version of grpc-js is pinned, and `unfinished-calls.acceptance.test.ts`
 * needs each.
 */
import type { ServerHttp2Stream } from 'node:http2';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';

interface BaseCall {
  readonly stream: ServerHttp2Stream;
  deadline: number;
  readonly deadlineTimer: NodeJS.Timeout;
  readonly incomingEncoding: string;
  decompressMessage(message: Buffer, encoding: string): Buffer | Promise<Buffer>;
}

function baseOf(call: ServerInterceptingCallInterface): BaseCall {
  return call as unknown as BaseCall;
}

export function streamOf(call: ServerInterceptingCallInterface): ServerHttp2Stream {
  return baseOf(call).stream;
}

/** A deadline that was this far in the past when its call arrived has overflowed. */
const OVERFLOWED_MS = 60_000;

/** grpc-js cuts a timeout to 32 bits. So one of a year can become negative, and would end its call at once. */
export function keepLongDeadline(call: ServerInterceptingCallInterface): void {
  const base = baseOf(call);
  if (base.deadline > Date.now() - OVERFLOWED_MS) return;
  clearTimeout(base.deadlineTimer);
  base.deadline = Infinity;
}

/** grpc-js decompresses all messages at the same time, and each can grow from 16 KiB to 16 MiB. */
export class DecompressionQueue {
  private last: Promise<unknown> = Promise.resolve();

  /** Makes the compressed messages of a call wait for their turn. */
  add(call: ServerInterceptingCallInterface): void {
    const base = baseOf(call);
    if (base.incomingEncoding === 'identity') return;
    const decompress = base.decompressMessage.bind(base);
    base.decompressMessage = (message, encoding) => {
      if (encoding === 'identity') return decompress(message, encoding);
      const result = this.last.then(() =>
        base.stream.destroyed ? Promise.reject(new Error('the call has ended')) : decompress(message, encoding),
      );
      // The next message must not keep this one in memory.
      this.last = result.then(ignore, ignore);
      return result;
    };
  }
}

function ignore(): void {}
