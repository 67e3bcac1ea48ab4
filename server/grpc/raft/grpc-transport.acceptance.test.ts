/**
 * Goal: Raft messages and snapshots get from one store to another. Method: connect a sender and a receiver over real
 * sockets.
 */
import type { RawCalls } from '#cluster/services/store-methods';
import { StoreDirectory } from '#cluster/members/store-directory';
import { bytesOf, concatBytes } from '#kit/bytes';
import { MAX_SNAPSHOT_CHUNK_BYTES } from '#kit/transport';
import { RawGetResponse } from '#kit/wire/kvrpc';
import { Message, MessageType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';
import { GrpcTransport } from './grpc-transport';
import { MAX_QUEUED_MESSAGES } from './raft-stream';
import type { RunningServer } from '#server/grpc/serve/run-server';
import { startStoreServer } from '#server/grpc/serve/serve';

const calls = { rawGet: () => Promise.resolve(RawGetResponse.create()) } as unknown as RawCalls;

/** A fake store that records the messages that it receives. */
class Receiver {
  readonly received: Message[] = [];
  /** The number of Raft messages in each received batch. */
  readonly batches: number[] = [];
  private readonly waiting: { readonly count: number; readonly reached: () => void }[] = [];
  private server: RunningServer | undefined;

  async start(listen = '127.0.0.1:0'): Promise<string> {
    this.server = await startStoreServer({
      listen,
      handlers: { calls, receive: (messages) => this.receive(messages) },
    });
    return this.server.address;
  }

  stop(): Promise<void> | undefined {
    return this.server?.stop();
  }

  async until(count: number): Promise<void> {
    if (this.received.length < count) await new Promise<void>((reached) => this.waiting.push({ count, reached }));
  }

  private receive(messages: readonly RaftMessage[]): void {
    this.batches.push(messages.length);
    this.received.push(...messages.map(({ message }) => message!));
    for (const { count, reached } of this.waiting) if (this.received.length >= count) reached();
  }
}

let receiver: Receiver;
let transport: GrpcTransport;
let address: string;

beforeEach(async () => {
  receiver = new Receiver();
  address = await receiver.start();
  transport = new GrpcTransport(new Map([[2, address]]));
});

afterEach(async () => {
  transport.close();
  await receiver.stop();
});

function raftMessage(fields: Partial<Message>, storeId = 2): RaftMessage {
  const toPeer = { id: storeId, storeId };
  return RaftMessage.create({
    regionId: 1,
    toPeer,
    message: Message.create({ msgType: MessageType.MsgAppend, ...fields }),
  });
}

function snapshotMessage(storeId = 2): RaftMessage {
  const metadata = { index: 7, term: 2, confState: { nodes: [1, 2] } };
  return raftMessage({ msgType: MessageType.MsgSnapshot, snapshot: { data: new Uint8Array(0), metadata } }, storeId);
}

/** The chunks of a snapshot, and whether their reader was closed. */
class Pieces implements AsyncIterable<Uint8Array> {
  isReturned = false;

  /** @param before is awaited before each piece */
  constructor(
    private readonly pieces: readonly Uint8Array[],
    private readonly before: (i: number) => Promise<void> | void = () => undefined,
  ) {}

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      for (let i = 0; i < this.pieces.length; i++) {
        await this.before(i);
        yield this.pieces[i]!;
      }
    } finally {
      this.isReturned = true;
    }
  }
}

test('messages arrive, in the order in which they were sent', async () => {
  for (let index = 1; index <= 500; index++)
    transport.send(raftMessage({ index, entries: [{ entryType: 0, term: 1, index, data: bytesOf('data') }] }));
  await receiver.until(500);
  expect(receiver.received.map(({ index }) => index)).toEqual(Array.from({ length: 500 }, (_, i) => i + 1));
  expect(receiver.received[499]!.entries).toEqual([{ entryType: 0, term: 1, index: 500, data: bytesOf('data') }]);
});

test('messages that are sent together arrive in few network messages, and a large one alone', async () => {
  const large = { entryType: 0, term: 1, index: 1, data: new Uint8Array(2 * 1024 * 1024) };
  for (let index = 1; index <= 1000; index++)
    transport.send(raftMessage({ index, entries: index === 500 ? [large] : [] }));
  await receiver.until(1000);
  expect(receiver.received.map(({ index }) => index)).toEqual(Array.from({ length: 1000 }, (_, i) => i + 1));
  expect(receiver.batches).toEqual([499, 1, 500]);
});

const LARGE = { entryType: 0, term: 1, index: 1, data: new Uint8Array(8 * 1024 * 1024) };

test('a heartbeat does not wait for the large entries that were sent before it', async () => {
  const heartbeat = raftMessage({ msgType: MessageType.MsgHeartbeat });
  // The first heartbeat opens the connection.
  transport.send(heartbeat);
  await receiver.until(1);
  transport.send(raftMessage({ entries: [LARGE] }));
  transport.send(heartbeat);
  await receiver.until(3);
  const { MsgHeartbeat, MsgAppend } = MessageType;
  expect(receiver.received.map(({ msgType }) => msgType)).toEqual([MsgHeartbeat, MsgHeartbeat, MsgAppend]);
});

test.each([
  ['large', LARGE],
  ['small', { ...LARGE, data: new Uint8Array(2_000) }],
])('a %s append that is repeated before it has left is sent once; later it is sent again', async (_, entry) => {
  for (let i = 0; i < 3; i++) transport.send(raftMessage({ entries: [entry] }));
  transport.send(raftMessage({ index: 1 }));
  await receiver.until(2);
  expect(receiver.received.map(({ entries }) => entries.length)).toEqual([1, 0]);
  transport.send(raftMessage({ entries: [entry] }));
  await receiver.until(3);
});

test('a message is taken as it is when it is sent', async () => {
  // The first messages fill the stream, so that the last one waits in the queue.
  for (let i = 0; i < 100; i++) transport.send(raftMessage({ index: i }));
  const message = raftMessage({ commit: 1 });
  transport.send(message);
  message.message!.commit = 2;
  await receiver.until(101);
  expect(receiver.received[100]!.commit).toBe(1);
});

test('a store that was down gets messages again when it is back, without anybody doing anything', async () => {
  transport.send(raftMessage({ index: 1 }));
  await receiver.until(1);
  await receiver.stop();
  const again = new Receiver();
  let index = 1;
  const sending = setInterval(() => transport.send(raftMessage({ index: ++index })), 10);
  await new Promise((resolve) => setTimeout(resolve, 300));
  await again.start(address);
  await again.until(3);
  clearInterval(sending);
  await again.stop();
  const indexes = again.received.map((message) => message.index);
  expect(indexes).toEqual([...indexes].sort((left, right) => left - right));
});

test('messages that do not fit into the queue are dropped, and the sender continues at once', async () => {
  // Send all messages in one turn of the event loop, so that the queue cannot drain in between.
  for (let index = 0; index < 2 * MAX_QUEUED_MESSAGES; index++) transport.send(raftMessage({ index }));
  await receiver.until(MAX_QUEUED_MESSAGES);
  const last = 3 * MAX_QUEUED_MESSAGES;
  transport.send(raftMessage({ index: last }));
  // The messages that were already queued arrive before the last one.
  for (let count = MAX_QUEUED_MESSAGES; receiver.received.at(-1)!.index !== last; count++) await receiver.until(count);
  expect(receiver.received.length).toBeLessThan(1.5 * MAX_QUEUED_MESSAGES);
});

test('a message to an unknown store is dropped; one to nobody is InvalidArgument, one after the end is Stopped', () => {
  transport.send(raftMessage({}, 9));
  expect(() => transport.send(RaftMessage.create({}))).toThrow(expect.objectContaining({ code: 'InvalidArgument' }));
  transport.close();
  expect(() => transport.send(raftMessage({}))).toThrow(expect.objectContaining({ code: 'Stopped' }));
});

test('a snapshot arrives whole, however many pieces it has', async () => {
  const pieces = Array.from({ length: 20 }, (_, i) => new Uint8Array(MAX_SNAPSHOT_CHUNK_BYTES - i).fill(i));
  const chunks = new Pieces(pieces);
  await transport.sendSnapshot(snapshotMessage(), chunks);
  expect(chunks.isReturned).toBe(true);
  expect(receiver.received).toHaveLength(1);
  const { snapshot, msgType } = receiver.received[0]!;
  expect([msgType, snapshot!.metadata]).toEqual([
    MessageType.MsgSnapshot,
    { index: 7, term: 2, confState: { nodes: [1, 2] } },
  ]);
  expect(Buffer.compare(snapshot!.data, concatBytes(...pieces))).toBe(0);
});

test('of a snapshot whose sender fails half-way, the receiver sees nothing', async () => {
  const chunks = new Pieces([bytesOf('one'), bytesOf('two'), bytesOf('three')], (i) =>
    i === 2 ? Promise.reject(new Error('the disk failed')) : undefined,
  );
  await expect(transport.sendSnapshot(snapshotMessage(), chunks)).rejects.toThrow('the disk failed');
  // Send a later message as a marker. Once it has arrived, the snapshot would have arrived too.
  transport.send(raftMessage({ index: 1 }));
  await receiver.until(1);
  expect(receiver.received.map(({ msgType }) => msgType)).toEqual([MessageType.MsgAppend]);
});

test('a snapshot that is cut off half-way is Unavailable to the sender, and nothing to the receiver', async () => {
  const chunks = new Pieces([bytesOf('one'), bytesOf('two'), bytesOf('three')], (i) =>
    i === 2 ? receiver.stop() : undefined,
  );
  await expect(transport.sendSnapshot(snapshotMessage(), chunks)).rejects.toMatchObject({ name: 'Unavailable' });
  expect([chunks.isReturned, receiver.received]).toEqual([true, []]);
});

test.each([
  ['down', 2],
  ['unknown', 9],
])('a snapshot to a store that is %s is Unavailable, and its pieces are let go', async (_, storeId) => {
  await receiver.stop();
  const chunks = new Pieces([bytesOf('one')]);
  await expect(transport.sendSnapshot(snapshotMessage(storeId), chunks)).rejects.toMatchObject({ name: 'Unavailable' });
  expect(chunks.isReturned).toBe(true);
});

test.each([0, MAX_SNAPSHOT_CHUNK_BYTES + 1])('a piece of %i bytes is InvalidArgument', async (size) => {
  const chunks = new Pieces([new Uint8Array(size)]);
  await expect(transport.sendSnapshot(snapshotMessage(), chunks)).rejects.toMatchObject({ code: 'InvalidArgument' });
  expect([chunks.isReturned, receiver.received]).toEqual([true, []]);
});

test('a store can answer one that it has never heard of, without asking anybody for its address', async () => {
  const own = new Receiver();
  const ownAddress = await own.start();
  const directory = new StoreDirectory();
  const answering = new GrpcTransport(directory);
  const other = await startStoreServer({
    listen: '127.0.0.1:0',
    handlers: {
      calls,
      hear: (sender) => directory.hear(sender.storeId, sender.address),
      receive: () => answering.send(raftMessage({ index: 9 }, 5)),
    },
  });
  const asking = new GrpcTransport(new Map([[2, other.address]]), {
    sender: { storeId: 5, address: ownAddress },
  });
  asking.send(raftMessage({ index: 8 }));
  await own.until(1);
  expect(own.received).toMatchObject([{ index: 9 }]);
  asking.close();
  answering.close();
  await Promise.all([own.stop(), other.stop()]);
});
