/** Turns regions and errors into the values of a clause. */
import type { Values } from '#grader/diagnosis/contracts/contract';
import { confVerOf, printRange, versionOf } from '#kit/store/region';
import type { Peer, Region } from '#kit/wire/meta';

/** Plain values by their labels. */
export type Fields = Readonly<Record<string, unknown>>;

/** Makes a table with the labels of `expected`. */
export function sideBySide(expected: Fields, yours: Fields, before?: Fields): Values {
  return Object.fromEntries(
    Object.entries(expected).map(([label, value]) => [
      label,
      before === undefined ? [value, yours[label]] : [value, yours[label], before[label]],
    ]),
  );
}

/** The fields of a region that lab3 knows. The roles of the peers are not among them. */
export function regionFields(region: Region | undefined): Fields {
  return {
    id: region?.id,
    startKey: region?.startKey,
    endKey: region?.endKey,
    version: region?.regionEpoch?.version,
    confVer: region?.regionEpoch?.confVer,
    'peers on stores': region?.peers.map(showPeer),
  };
}

export function showPeer({ id, storeId }: Peer): string {
  return `${id} on ${storeId}`;
}

/** Describes a region without its peers: `region 7 ("d" to "m", version 4, confVer 6)`. */
export function showRegion(region: Region): string {
  return `region ${region.id} (${printRange(region)}, version ${versionOf(region)}, confVer ${confVerOf(region)})`;
}
