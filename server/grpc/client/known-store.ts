import { Metadata, status } from '@grpc/grpc-js';

import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { SingleFlight } from '#cluster/client/single-flight';
import { HealthService } from '#cluster/services/gen/health';
import { STORE_METHODS, type StoreMethods } from '#cluster/services/store-methods';
import { copyBytes } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#server/grpc/batch-writer';
import type { RelayedConnection, StoreTarget } from '#server/grpc/channel/relayed-connection';
import { callProblem, CLOSED, SILENT } from '#server/grpc/channel/causes';
import { withTimeout } from '#server/grpc/channel/deadline';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import { WRONG_STORE } from '#server/grpc/check-identity';
import { STORE_SERVICE } from '#server/grpc/client-methods';
import type { Outcome } from '#server/grpc/grpc-adapters';
import { INSPECT } from '#server/grpc/serve/inspection-service';
import { isTooOld, OLD_STORE } from '#server/grpc/store-version';
import { callWithin } from './ask-store';
import { type CallError, type CallTimeouts, CommandStream, LATE, replicationMs } from './command-stream';

/**
 * The timeout for connecting, in milliseconds. A store that takes longer is paused or down: the client tries another
 * one.
 */
const CONNECT_TIMEOUT_MS = 1_000;

function notConnected(problem: ConnectionProblem): CallError {
  return { code: status.UNAVAILABLE, details: problem.reason, isUnsent: true, problem };
}

/** An encoded request. Its timeouts count from `calledAt`, a value of `performance.now()`. */
export interface StoreCall extends CallTimeouts {
  readonly method: keyof StoreMethods;
  readonly request: Buffer;
  readonly calledAt: number;
}

/** A client's connection to one store. */
export class KnownStore {
  readonly channel: StoreChannel;
  /** Large requests have their own stream, so that small ones do not wait behind them. */
  private streams: { small?: CommandStream; large?: CommandStream } = {};
  /** The last connection on which the wanted store has answered. */
  private identified: RelayedConnection | undefined;
  private readonly identifying = new SingleFlight<RelayedConnection, CallError | undefined>();

  constructor(target: StoreTarget) {
    this.channel = new StoreChannel(target);
  }

  /** Makes one attempt to connect, and checks that the store accepts this client. @returns `undefined` if it does */
  async attempt(timeoutMs: number): Promise<ConnectionProblem | undefined> {
    const connection = await this.channel.connect();
    if (connection?.isOpen !== true) return this.channel.problem ?? CLOSED;
    const error = await identityError(connection, timeoutMs);
    return error && callProblem(error);
  }

  /** Sends a request: on a shared stream. A large one is a unary call if there are no frames. */
  async send(call: StoreCall): Promise<Outcome<object, CallError>> {
    this.channel.hold();
    try {
      let connection = this.channel.current;
      if (connection === undefined || connection !== this.identified) {
        const opened = await this.open(call);
        if ('error' in opened) return opened;
        connection = opened.response;
      }
      if (!connection.isOpen) return { error: notConnected(CLOSED) };
      const isLarge = call.request.length > MAX_BATCH_BYTES;
      const stream = this.streamOf(connection, isLarge ? 'large' : 'small');
      // On gRPC, a store takes only 64 KiB per round trip. So a large request waits for the frames, which have no
      // window.
      const isReady = !isLarge || (await withTimeout(stream.hasFrames(), timeLeft(call).timeoutMs, undefined));
      if (isReady === undefined) return { error: { ...LATE, isUnsent: true } };
      if (!isReady) return await sendUnary(connection, call);
      // Opening a connection to a distant store must not use up the timeout, or a large message would be sent twice.
      const { maxMs } = timeLeft(call);
      const outcome = await stream.send(call.method, call.request, {
        timeoutMs: Math.min(call.timeoutMs, maxMs),
        maxMs,
      });
      if ('error' in outcome) return outcome;
      // Decoded from a copy, so that a value that the caller keeps does not keep the answers to other requests.
      return { response: STORE_METHODS[call.method].response.decode(copyBytes(outcome.response)) };
    } finally {
      this.channel.release();
    }
  }

  /** Calls in flight still complete. */
  close(): void {
    this.closeStreams();
    this.channel.close();
  }

  /**
   * Connects, and checks who answers. A server that checks no identity, such as lab1's single node, would execute a
   * request that is for a cluster. So no request is sent until the store has named its cluster.
   */
  private async open(call: StoreCall): Promise<Outcome<RelayedConnection, CallError>> {
    const connection = await this.channel.connectWithin(Math.min(timeLeft(call).timeoutMs, CONNECT_TIMEOUT_MS));
    if (connection === undefined) return { error: notConnected(this.channel.problem ?? SILENT) };
    if (!connection.isOpen) return { error: notConnected(CLOSED) };
    const { timeoutMs } = timeLeft(call);
    const check = this.identifying.run(connection, () => identityError(connection, timeoutMs));
    const error = await withTimeout(check, timeoutMs, LATE);
    if (error !== undefined) return { error: { code: error.code, details: error.details, isUnsent: true } };
    if (connection !== this.channel.current) return { error: notConnected(CLOSED) };
    if (connection !== this.identified) this.closeStreams();
    this.identified = connection;
    return { response: connection };
  }

  private streamOf(connection: RelayedConnection, size: 'small' | 'large'): CommandStream {
    const stream = this.streams[size];
    if (stream !== undefined && !stream.isOver) return stream;
    return (this.streams[size] = new CommandStream(connection));
  }

  private closeStreams(): void {
    for (const stream of Object.values(this.streams)) stream.close();
    this.streams = {};
  }
}

/**
 * Makes calls without an effect, to find out who answers. Returns an error for a refusal, for no answer, and for a
 * store that is too old: it would ignore fields of our requests.
 */
async function identityError(connection: RelayedConnection, timeoutMs: number): Promise<CallError | undefined> {
  if (connection.target.wanted === undefined) return undefined;
  const outcome = await callWithin(connection, HealthService.check, { service: '' }, timeoutMs);
  if ('error' in outcome && outcome.error.code !== status.UNIMPLEMENTED) return outcome.error;
  if (connection.hasNamedVersion) return undefined;
  if (!connection.isOpen) return notConnected(CLOSED);
  const inspected = await callWithin(connection, INSPECT, {}, timeoutMs);
  if ('error' in inspected) return inspected.error.code === status.UNIMPLEMENTED ? undefined : inspected.error;
  return isTooOld(inspected.response) ? { code: WRONG_STORE, details: OLD_STORE } : undefined;
}

function timeLeft({ calledAt, timeoutMs, maxMs }: StoreCall): CallTimeouts {
  const passedMs = performance.now() - calledAt;
  return { timeoutMs: Math.max(1, timeoutMs - passedMs), maxMs: Math.max(1, maxMs - passedMs) };
}

async function sendUnary(connection: RelayedConnection, call: StoreCall): Promise<Outcome<object, CallError>> {
  if (!connection.isOpen) return { error: notConnected(CLOSED) };
  const { path, responseDeserialize } = STORE_SERVICE[call.method]!;
  const { timeoutMs, maxMs } = timeLeft(call);
  const options = { deadline: Date.now() + Math.min(maxMs, timeoutMs + replicationMs(call.request)) };
  return new Promise((resolve) => {
    const answer = (error: CallError | null, response?: object): void =>
      resolve(error ? { error } : { response: response! });
    const asIs = (bytes: Buffer): Buffer => bytes;
    connection.client.makeUnaryRequest(path, asIs, responseDeserialize, call.request, new Metadata(), options, answer);
  });
}
