import { assert } from '#kit/assert';
import { concatBytes } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import { messageName } from '#kit/raft/message';
import type { Runtime } from '#kit/runtime';
import { MAX_SNAPSHOT_CHUNK_BYTES, type Transport } from '#kit/transport';
import { Unavailable } from '#kit/unavailable';
import { describeCommand } from '#kit/store/describe-command';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';
import { RunningHash } from '#harness/trace/hash';
import { copyMessage } from '#harness/simulation/network/copy-message';
import { ownBytes } from '#harness/simulation/own-data';
import type { StoreMessages } from '#harness/simulation/network/store-messages';
import type { Address } from '#harness/simulation/address';
import { raftMessageNote } from '#harness/trace/describe-ready';
import type { MessageNote } from '#harness/trace/facts';

/** One piece of a snapshot. */
interface SnapshotPiece {
  /** Identifies the transfer by the sender's incarnation and a sequence number: `2.1`. */
  readonly transfer: string;
  /** The index of the piece, starting at 0. */
  readonly number: number;
  readonly isLast: boolean;
  readonly message: RaftMessage;
  readonly data: Uint8Array;
}

/** The callbacks of the transport. */
export interface TransportHost {
  /**
   * Called with the contents of each network message that arrives. A snapshot is delivered separately, with its data.
   */
  readonly receive: (messages: readonly RaftMessage[]) => void;
  /** Is called with each message before it is sent. */
  readonly sending: (message: RaftMessage) => void;
  /** Whether reports show the region of each message. Default: false, which suits runs with a single region. */
  readonly namesRegions?: boolean;
}

const PIECE = 'snapshot';
const RECEIVED = 'snapshot response';

/** The timeout of a snapshot transfer. It expires if a piece was lost or the receiver is down. */
const TRANSFER_MS = 2_000;

/** The maximum number of pieces in a snapshot. Legitimate snapshots stay below it. */
const MAX_PIECES = 10_000;

/**
 * A store's messages to other stores, on the simulated network. A snapshot is sent in pieces, each a message of its
 * own. The receiver delivers the snapshot when it has all pieces, and answers. A duplicated snapshot of one piece is
 * delivered twice.
 */
export class SimulatedTransport implements Transport {
  private transfers = 0;
  private readonly unanswered = new Map<string, () => void>();
  private readonly arriving = new Map<string, SnapshotPiece[]>();

  /** @param incarnation the store's incarnation number: pieces of an earlier incarnation may still be in flight */
  constructor(
    private readonly messages: StoreMessages,
    private readonly runtime: Runtime,
    private readonly incarnation: number,
    private readonly host: TransportHost,
  ) {
    messages.onMessage((from, type, body, bodies) => {
      if (type === PIECE) this.takePiece(from, body as SnapshotPiece);
      else if (type === RECEIVED) this.unanswered.get((body as { transfer: string }).transfer)?.();
      else host.receive(bodies as RaftMessage[]);
    });
  }

  send(message: RaftMessage): void {
    const { sending, namesRegions = false } = this.host;
    const to = storeOf(message);
    assert(message.message?.msgType !== MessageType.MsgSnapshot, 'a snapshot was sent without its data');
    const summary = (copy: RaftMessage): string | MessageNote => describe(copy, namesRegions);
    this.messages.send(to, nameOf(message), message, { summary, sending, region: message.regionId });
  }

  async sendSnapshot(message: RaftMessage, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const to = storeOf(message);
    const own = copyMessage(message, new RunningHash());
    this.host.sending(own);
    const transfer = `${this.incarnation}.${++this.transfers}`;
    const received = this.answerTo(transfer);
    // Avoid an unhandled rejection if the transfer fails while pieces are still being read. The await below reports the
    // error.
    received.catch(() => undefined);
    let before: Uint8Array | undefined;
    let number = 0;
    for await (const chunk of chunks) {
      checkSize(chunk);
      if (before !== undefined)
        this.sendPiece(to, { transfer, number: number++, isLast: false, message: own, data: before });
      if (number > MAX_PIECES)
        throw new TypeKVError('InvalidArgument', `a snapshot has more than ${MAX_PIECES} pieces`);
      before = ownBytes(chunk);
    }
    this.sendPiece(to, { transfer, number, isLast: true, message: own, data: before ?? new Uint8Array(0) });
    await received;
  }

  /**
   * The object for the store's code. It has only the methods of `Transport`, so that the code cannot reach the
   * simulation.
   */
  facade(): Transport {
    return Object.freeze<Transport>({
      send: (message) => this.send(message),
      sendSnapshot: (message, chunks) => this.sendSnapshot(message, chunks),
    });
  }

  private sendPiece(to: Address, piece: SnapshotPiece): void {
    const { index, term } = piece.message.message!.snapshot!.metadata!;
    const which =
      piece.number === 0 && piece.isLast ? '' : `piece ${piece.number + 1}${piece.isLast ? ', the last,' : ''} of `;
    const summary = (): string => `${which}the snapshot at ${index}@${term} of region ${piece.message.regionId}`;
    this.messages.send(to, PIECE, piece, { summary });
  }

  private answerTo(transfer: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.runtime.setTimer(TRANSFER_MS, () => {
        this.unanswered.delete(transfer);
        reject(new Unavailable(`no answer to a snapshot after ${TRANSFER_MS} ms`));
      });
      this.unanswered.set(transfer, () => {
        this.unanswered.delete(transfer);
        timer.cancel();
        resolve();
      });
    });
  }

  private takePiece(from: Address, piece: SnapshotPiece): void {
    const key = `${from} ${piece.transfer}`;
    const pieces = this.arriving.get(key) ?? [];
    this.arriving.set(key, pieces);
    pieces[piece.number] = piece;
    // Pieces may arrive out of order, which leaves holes in the array. Wait until the last piece is there and no hole
    // is left.
    if (!pieces.at(-1)!.isLast || Object.keys(pieces).length < pieces.length) return;
    this.arriving.delete(key);
    this.messages.send(from, RECEIVED, { transfer: piece.transfer }, { summary: () => 'all pieces have arrived' });
    const message = piece.message.message!;
    const snapshot = { ...message.snapshot!, data: concatBytes(...pieces.map(({ data }) => data)) };
    this.host.receive([{ ...piece.message, message: { ...message, snapshot } }]);
  }
}

function nameOf({ message, isTombstone, committed, regionId }: RaftMessage): string {
  if (message !== undefined) return messageName(message.msgType);
  if (isTombstone) return 'tombstone';
  if (committed !== undefined) return 'committed';
  return regionId === 0 ? 'alive' : 'wake up';
}

/** The description of an envelope without a Raft message always names its region. */
function describe(envelope: RaftMessage, namesRegion: boolean): string | MessageNote {
  const { message, regionId, toPeer, isTombstone, committed, hibernates } = envelope;
  const remarks = [...(hibernates ? ['hibernate'] : []), ...(namesRegion ? [`region ${regionId}`] : [])];
  if (message !== undefined) return raftMessageNote(message, remarks, describeCommand);
  if (isTombstone) return `peer ${toPeer?.id} of region ${regionId} was removed`;
  if (committed !== undefined) return `entry ${committed.index}@${committed.term} of region ${regionId} is committed`;
  return regionId === 0 ? 'regions hibernate, and their leaders are alive' : `peer ${toPeer?.id} of region ${regionId}`;
}

function storeOf({ toPeer }: RaftMessage): Address {
  if (toPeer === undefined) throw new TypeKVError('InvalidArgument', 'a message without a receiver');
  return toPeer.storeId;
}

function checkSize(chunk: Uint8Array): void {
  if (chunk.length > 0 && chunk.length <= MAX_SNAPSHOT_CHUNK_BYTES) return;
  throw new TypeKVError(
    'InvalidArgument',
    `a piece of a snapshot has ${chunk.length} bytes, not 1 to ${MAX_SNAPSHOT_CHUNK_BYTES}`,
  );
}
