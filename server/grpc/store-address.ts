import { Metadata } from '@grpc/grpc-js';
import { parseListenAddress } from './listen-address';

/** A store's id and its advertised address. */
export interface StoreAddress {
  readonly storeId: number;
  /** `host:port` */
  readonly address: string;
}

const HEADER = 'typekv-sender';

/** The headers with which a store announces its address on a stream of Raft messages. */
export function metadataOf(sender: StoreAddress | undefined): Metadata {
  const metadata = new Metadata();
  if (sender !== undefined) metadata.set(HEADER, `${sender.storeId} ${sender.address}`);
  return metadata;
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
