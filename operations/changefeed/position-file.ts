import { existsSync, readFileSync } from 'node:fs';

import { canBeSameCluster } from '#cluster/cluster-identity';
import { writeDurably } from '#server/system/files';
import { PRIVATE_FILE_MODE } from '#server/system/private-files';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';

/** The changes to which a position belongs. */
export interface FeedSource {
  /** The identity of the cluster, if it is known. */
  readonly cluster: string | undefined;
  /** The value of `--prefix` in hexadecimal digits, or that of `--table` with its database. */
  readonly prefix?: string;
  readonly table?: string;
}

interface SavedPosition extends FeedSource {
  readonly position: string;
}

const TIMESTAMP = /^\d{1,20}$/;

/**
 * Remembers up to which timestamp a feed was printed, and which feed that was:
 * `{"position":"468532103168032768","cluster":"3f9c2a71d04be658","prefix":""}`.
 */
export class PositionFile {
  constructor(
    private readonly path: string,
    private readonly source: FeedSource,
  ) {}

  /**
   * The saved position, or `undefined` if the file does not exist.
   * @throws UsageError if the file is not a position file, or belongs to another feed
   */
  read(): bigint | undefined {
    if (!existsSync(this.path)) return undefined;
    const text = decodeText(readFileSync(this.path)).trim();
    // The file of 0.10.0 has only the timestamp.
    if (TIMESTAMP.test(text)) return BigInt(text);
    const saved = positionIn(text);
    if (saved === undefined)
      throw new UsageError(`${this.path} has no position of a change feed. Use another name, or delete the file.`);
    const other = otherFeed(saved, this.source);
    if (other === undefined) return BigInt(saved.position);
    throw new UsageError(
      `${this.path} has the position of a feed ${other}, so this feed could skip changes. Use another name. ` +
        'If the position is valid here too, as after a recovery or an import, ' +
        `delete the file, and add --from ${saved.position}.`,
    );
  }

  /** Replaces the file atomically, so that a crash leaves either the old or the new position. */
  write(position: bigint): void {
    const saved: SavedPosition = { position: position.toString(), ...this.source };
    writeDurably(this.path, `${JSON.stringify(saved)}\n`, { mode: PRIVATE_FILE_MODE });
  }
}

function positionIn(text: string): SavedPosition | undefined {
  try {
    const saved = JSON.parse(text) as SavedPosition;
    const { position, cluster = '' } = saved;
    return typeof position === 'string' && TIMESTAMP.test(position) && typeof cluster === 'string' ? saved : undefined;
  } catch {
    return undefined;
  }
}

/** How the saved feed differs from the present one; `undefined` if they are the same. */
function otherFeed(saved: FeedSource, { cluster, prefix, table }: FeedSource): string | undefined {
  if (saved.cluster !== undefined && cluster !== undefined && !canBeSameCluster(saved.cluster, cluster))
    return 'of another cluster, or of this one before a recovery';
  return saved.prefix === prefix && saved.table === table ? undefined : 'with another --prefix or --table';
}
