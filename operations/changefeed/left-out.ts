/** A feed has only the keys of transactions. This file refuses a copy that would lack other data. */
import { RESERVED_KEYS_START, SQL_PREFIX } from '#cluster/keys/key-ranges';
import { UsageError } from '#grader/usage-error';
import { EMPTY_BYTES } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { Unavailable } from '#kit/unavailable';
import type { ClusterClient } from '#server/connect/cluster-client';
import { RawData } from '#server/connect/raw-data';
import { loadSchema } from '#sql/catalogue/schema-storage';

import type { ChangeSink } from './follow';

/** How often the source is checked while the copy follows it, in milliseconds. */
const CHECK_MS = 1_000;

/**
 * Passes changes on to `sink` only while the source has no data that the feed leaves out. The first changes are always
 * preceded by a check.
 *
 * @returns a sink that throws a UsageError as soon as it finds such data
 */
export function onlyIfComplete(source: ClusterClient, sink: ChangeSink): ChangeSink {
  let checkedAt = -Infinity;
  return async (found) => {
    if (performance.now() - checkedAt < CHECK_MS) return sink(found);
    try {
      await checkNothingLeftOut(source);
    } catch (error) {
      if (error instanceof Unavailable) return { what: 'the cluster to answer', reason: error.message };
      throw error;
    }
    checkedAt = performance.now();
    return sink(found);
  };
}

async function checkNothingLeftOut(source: ClusterClient): Promise<void> {
  const kinds: string[] = [];
  if (await hasTables(source)) kinds.push('SQL tables');
  if (await hasRawKeys(source)) kinds.push('raw keys');
  if (await hasReservedKeys(source)) kinds.push('reserved keys');
  if (kinds.length === 0) return;
  throw new UsageError(
    `The copy cannot continue: the source has ${kinds.join(' and ')}, which --copy-to would leave out.\n` +
      'To copy only the keys of transactions, add --prefix= for all of them, or --prefix=TEXT for some.\n' +
      'To copy all data once, use kv export and kv import.',
  );
}

async function hasTables(source: ClusterClient): Promise<boolean> {
  const { schema } = await loadSchema(await source.transactions({ keyPrefix: SQL_PREFIX }).begin());
  const { tables, views = [] } = schema;
  return tables.length + views.length > 0;
}

async function hasRawKeys(source: ClusterClient): Promise<boolean> {
  for (const cf of DATA_COLUMN_FAMILIES) {
    const entries = new RawData(source.keys(), cf).scan({ limit: 1 });
    if ((await entries[Symbol.asyncIterator]().next()).done !== true) return true;
  }
  return false;
}

async function hasReservedKeys(source: ClusterClient): Promise<boolean> {
  const snapshot = await source.transactions({ keyPrefix: EMPTY_BYTES }).begin();
  return (await snapshot.scan({ start: RESERVED_KEYS_START, limit: 1 })).length > 0;
}
