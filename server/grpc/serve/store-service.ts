import {
  status,
  type sendUnaryData,
  type Server,
  type ServerDuplexStream,
  type ServerReadableStream,
  type ServiceDefinition,
  type StatusObject,
} from '@grpc/grpc-js';
import type { MemberCalls, SchedulerCalls } from '#cluster/services/scheduler-methods';
import type { Caller } from '#cluster/services/caller';
import { methodNames } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreCalls } from '#cluster/services/store-methods';
import { concatBytes } from '#kit/bytes';
import { errorText, TypeKVError } from '#kit/errors';
import { CommandBatch, type RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { BatchRaftMessage, Done, type RaftMessage, type SnapshotChunk } from '#kit/wire/raft-server';
import { AnswerBacklogs } from '#server/grpc/answer-backlogs';
import { asBuffer } from '#server/grpc/grpc-adapters';
import { clientMethods, STORE_SERVICE } from '#server/grpc/client-methods';
import { BATCH_COMMANDS_MAX, decodeRequest } from '#server/grpc/decode-request';
import { MAX_MESSAGE_BYTES } from '#server/grpc/limits';
import { addSchedulerService } from '#server/grpc/scheduler-service';
import type { FrameOffers, ServedCall } from '#server/grpc/frames/frame-offers';
import { CommandServer } from './serve-commands';
import { MEET } from './inspection-service';
import { runIn, senderIn, type StoreAddress } from '#server/grpc/store-address';
import { unaryHandler } from '#server/grpc/unary-handler';

/** Why the Raft messages of another store are not accepted. */
export interface StreamRefusal {
  readonly reason: string;
  /** Whether the sender should try again soon. */
  readonly isTemporary?: boolean;
}

export interface StoreHandlers {
  /** Handles requests of clients. */
  readonly calls: Partial<StoreCalls> & Pick<StoreCalls, 'rawPut'>;
  /**
   * Receives a batch of Raft messages from another store. A snapshot arrives alone, with all its data. Must not throw.
   */
  readonly receive: (messages: readonly RaftMessage[]) => void;
  /**
   * Decides about the sender of a stream or a snapshot, before any of its messages is received. Must not reject.
   * Default: all are accepted.
   * @param storeId 0 if the sender does not say who it is
   */
  readonly admit?: (storeId: number, run: string | undefined, caller: string) => Promise<StreamRefusal | undefined>;
  /** Answers `MEET`. */
  readonly meet?: (request: object) => Promise<object>;
  /** Called for each chunk of a snapshot, with its size. */
  readonly receivesSnapshot?: (bytes: number) => void;
  /** Called when another store opens a stream of Raft messages and announces its address. */
  readonly hear?: (sender: StoreAddress) => void;
  /** Called when such a stream has ended, after its last message. */
  readonly streamEnded?: (sender: StoreAddress) => void;
  /** Answers requests for the scheduler, if the store may be the scheduler. */
  readonly scheduler?: SchedulerCalls & Partial<MemberCalls>;
}

/**
 * The service definition, except that responses of `commands` are not serialized again: `CommandServer` has already
 * encoded them.
 */
const SERVED = {
  ...STORE_SERVICE,
  commands: { ...STORE_SERVICE['commands']!, responseSerialize: asBuffer },
} as unknown as ServiceDefinition;

/** The service `tinykvpb.TinyKv` of one store: requests of clients, and streams of other stores. */
export class StoreService {
  /** For each open stream of commands or Raft messages, a function that ends it. */
  private readonly open = new Set<(graceMs: number) => void>();
  private readonly calls: Partial<StoreCalls>;
  private readonly backlogs = new AnswerBacklogs();

  constructor(
    private readonly handlers: StoreHandlers,
    private readonly offers: FrameOffers,
  ) {
    const { calls } = handlers;
    const names = methodNames(STORE_METHODS).filter((name) => calls[name] !== undefined);
    this.calls = {
      ...Object.fromEntries(
        names.map((name) => [name, (request: never, caller?: Caller) => calls[name]!(request, caller)]),
      ),
      rawPut: async (request, caller) => refusalOfSize(request) ?? calls.rawPut(request, caller),
    };
  }

  addTo(server: Server): void {
    server.addService(SERVED, {
      ...clientMethods(this.calls, this.backlogs),
      commands: (call: ServerDuplexStream<CommandBatch, Uint8Array>) => this.takeCommands(call),
      raft: (call: ServerReadableStream<RaftMessage, Done>, done: sendUnaryData<Done>) =>
        this.takeMessages(call, done, (message) => [message]),
      batchRaft: (call: ServerReadableStream<BatchRaftMessage, Done>, done: sendUnaryData<Done>) =>
        this.takeMessages(
          call,
          done,
          ({ messages }) => messages,
          (end) => this.offerForMessages(call, end),
        ),
      snapshot: (call: ServerReadableStream<SnapshotChunk, Done>, done: sendUnaryData<Done>) =>
        this.takeSnapshot(call, done),
    });
    const { meet } = this.handlers;
    if (meet !== undefined) server.addService({ meet: MEET }, { meet: unaryHandler('meet', meet) });
    if (this.handlers.scheduler !== undefined) addSchedulerService(server, this.handlers.scheduler, this.offers);
  }

  /**
   * Ends the streams, so that the server can shut down. Requests in flight have `graceMs` milliseconds for their
   * answers.
   */
  stop(graceMs: number): void {
    for (const end of [...this.open]) end(graceMs);
  }

  private takeCommands(call: ServerDuplexStream<CommandBatch, Uint8Array>): void {
    const commands = new CommandServer(call, this.calls, this.backlogs);
    const end = (graceMs: number): void => commands.end(graceMs);
    this.open.add(end);
    call.on('data', (batch: CommandBatch) => commands.receive(batch)).on('end', () => commands.end());
    call.on('error', () => commands.hangUp()).on('cancelled', () => commands.hangUp());
    call.on('finish', () => this.open.delete(end)).on('cancelled', () => this.open.delete(end));
    this.offers.offer(call, (frames) => {
      const framed = new CommandServer(frames, this.calls, this.backlogs);
      const endFramed = (graceMs: number): void => framed.end(graceMs);
      this.open.add(endFramed);
      frames.on('close', () => this.open.delete(endFramed));
      frames.on('close', () => framed.hangUp());
      return (payload) => framed.receive(decodeRequest(CommandBatch.decode, payload, BATCH_COMMANDS_MAX));
    });
  }

  /** The stream and its connection for frames end together, so that the sender opens both again. */
  private offerForMessages(call: ServerReadableStream<BatchRaftMessage, Done>, endCall: () => void): void {
    this.offers.offer(call, (frames) => {
      frames.on('close', endCall);
      call.once('cancelled', () => frames.destroy());
      return (payload) => this.handlers.receive(BatchRaftMessage.decode(payload).messages);
    });
  }

  /** @param admitted called with a function that ends the stream, when the stream begins to be read */
  private takeMessages<Part>(
    call: ServerReadableStream<Part, Done>,
    done: sendUnaryData<Done>,
    messagesOf: (part: Part) => readonly RaftMessage[],
    admitted?: (end: () => void) => void,
  ): void {
    const sender = senderIn(call.metadata);
    if (sender !== undefined) this.handlers.hear?.(sender);
    let refusal: Partial<StatusObject> | undefined;
    const end = onceEnded(call, (answer) => {
      this.open.delete(end);
      if (sender !== undefined) this.handlers.streamEnded?.(sender);
      if (answer) done(refusal ?? null, Done.create());
    });
    this.open.add(end);
    void this.refusalOf(call, sender?.storeId).then((found) => {
      refusal = found;
      if (refusal !== undefined || !this.open.has(end)) return end();
      call.on('data', (part: Part) => this.handlers.receive(messagesOf(part)));
      admitted?.(end);
    });
  }

  private async refusalOf(call: ServedCall, storeId = 0): Promise<Partial<StatusObject> | undefined> {
    const refusal = await this.handlers.admit?.(storeId, runIn(call.metadata), call.getPeer());
    if (refusal === undefined) return undefined;
    return {
      code: refusal.isTemporary === true ? status.UNAVAILABLE : status.PERMISSION_DENIED,
      details: refusal.reason,
    };
  }

  private takeSnapshot(call: ServerReadableStream<SnapshotChunk, Done>, done: sendUnaryData<Done>): void {
    const snapshot = new IncomingSnapshot();
    call.on('data', ({ data }: SnapshotChunk) => this.handlers.receivesSnapshot?.(data.length));
    call.on('data', (chunk: SnapshotChunk) => snapshot.take(chunk));
    onceEnded(call, (answer) => {
      if (!answer) return snapshot.discard();
      const message = snapshot.finish();
      if (message === undefined)
        return done({ code: status.ABORTED, details: 'the stream ended before the snapshot was complete' });
      // A store of 0.12.0 names itself only in the message.
      void this.refusalOf(call, message.fromPeer?.storeId).then((refusal) => {
        if (refusal === undefined) this.handlers.receive([message]);
        done(refusal ?? null, Done.create());
      });
    });
  }
}

/**
 * Calls `ended` once when the stream ends. Its argument is true if the sender still expects a response, and false if
 * the stream was cancelled or failed.
 * @returns a function that ends the stream from this side
 */
function onceEnded<Message>(call: ServerReadableStream<Message, Done>, ended: (answer: boolean) => void): () => void {
  let isOver = false;
  const over = (answer: boolean) => () => {
    if (!isOver) ended(answer);
    isOver = true;
  };
  call.on('end', over(true)).on('cancelled', over(false)).on('error', over(false));
  return over(true);
}

/**
 * Returns an error response for a put that would not fit into a Raft message to another store. It must be rejected now,
 * before it enters the log.
 */
function refusalOfSize({ key, value }: RawPutRequest): RawPutResponse | undefined {
  const bytes = key.length + value.length;
  if (bytes <= MAX_MESSAGE_BYTES) return undefined;
  const error = new TypeKVError(
    'InvalidArgument',
    `the key and the value have ${bytes} bytes together; the maximum is ${MAX_MESSAGE_BYTES}`,
  );
  return RawPutResponse.create({ error: errorText(error) });
}

/**
 * Assembles a snapshot from its chunks: first the message, then the data, then a chunk without data as the end mark.
 */
class IncomingSnapshot {
  private message: RaftMessage | undefined;
  private readonly data: Uint8Array[] = [];
  private isWhole = false;

  take(chunk: SnapshotChunk): void {
    if (this.message === undefined) this.message = chunk.message;
    else if (chunk.data.length > 0) this.data.push(chunk.data);
    else this.isWhole = true;
  }

  /** Frees the chunks now, because grpc-js may keep the call and its listeners alive for a while. */
  discard(): void {
    this.data.length = 0;
  }

  /** The message with all data; `undefined` if the end mark is missing. */
  finish(): RaftMessage | undefined {
    const snapshot = this.message?.message?.snapshot;
    if (!this.isWhole || this.message === undefined || snapshot === undefined) return undefined;
    const data = concatBytes(...this.data.splice(0));
    return { ...this.message, message: { ...this.message.message!, snapshot: { ...snapshot, data } } };
  }
}
