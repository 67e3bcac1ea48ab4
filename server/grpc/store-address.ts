import { Metadata } from '@grpc/grpc-js';
import { parseListenAddress } from './listen-address';

/** A store's id and its advertised address. */
export interface StoreAddress {
  readonly storeId: number;
  /** `host:port` */
  readonly address: string;
}

/** A store that sends Raft messages. */
export interface Sender extends StoreAddress {
  /** The id of its run: see `server/directory/history-file.ts`. */
  readonly run?: string;
}

const HEADER = 'typekv-sender';
const RUN_HEADER = 'typekv-run';

/** The headers with which a store introduces itself on a stream of Raft messages, or of a snapshot. */
export function metadataOf(sender: Sender | undefined): Metadata {
  const metadata = new Metadata();
  if (sender !== undefined) metadata.set(HEADER, `${sender.storeId} ${sender.address}`);
  if (sender?.run !== undefined) metadata.set(RUN_HEADER, sender.run);
  return metadata;
}

/** `undefined` if the sender has version 0.12.0 or older. */
export function runIn(metadata: Metadata): string | undefined {
  return metadata.get(RUN_HEADER)[0]?.toString();
}

/** Reads the sender from the headers of a stream. `undefined` if the header is invalid or missing. */
export function senderIn(metadata: Metadata): StoreAddress | undefined {
  const [, storeId, address] = /^([1-9]\d{0,15}) (\S+)$/.exec(String(metadata.get(HEADER)[0] ?? '')) ?? [];
  if (address === undefined) return undefined;
  try {
    parseListenAddress(address);
    return { storeId: Number(storeId), address };
  } catch {
    return undefined;
  }
}
