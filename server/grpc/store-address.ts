import { Metadata } from '@grpc/grpc-js';
import { parseListenAddress } from './listen-address';

/** A store, and where the others reach it. */
export interface StoreAddress {
  readonly storeId: number;
  /** `host:port` */
  readonly address: string;
}

const HEADER = 'typekv-sender';

/** The headers of a stream of Raft messages. A store of an earlier release ignores them. */
export function metadataOf(sender: StoreAddress | undefined): Metadata {
  const metadata = new Metadata();
  if (sender !== undefined) metadata.set(HEADER, `${sender.storeId} ${sender.address}`);
  return metadata;
}

/** `undefined` if a store of an earlier release has sent the headers. */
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
