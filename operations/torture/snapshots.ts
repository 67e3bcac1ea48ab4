/** Reads and compares all data of transactions. */
import type { ClusterClient } from '#server/connect/cluster-client';
import { Transaction } from '#server/connect/data';
import { Unavailable } from '#kit/unavailable';

import { until } from './machines/commands';

/** Values by their keys. */
export type Entries = ReadonlyMap<string, string>;

const DIFFERENCES_MAX = 5;

/**
 * @param at default: now
 * @throws StepFailed if the cluster does not answer for a long time
 */
export function readSnapshot(client: ClusterClient, at?: bigint): Promise<{ timestamp: bigint; entries: Entries }> {
  const transactions = client.transactions();
  const decoder = new TextDecoder();
  return until('the data of transactions cannot be read', async () => {
    try {
      const transaction = await (at === undefined ? transactions.begin() : transactions.beginAt(at));
      const entries = new Map<string, string>();
      for await (const { key, value } of new Transaction(transaction).scan())
        entries.set(decoder.decode(key), decoder.decode(value));
      return { timestamp: transaction.startTimestamp, entries };
    } catch (error) {
      if (error instanceof Unavailable) return undefined;
      throw error;
    }
  });
}

/** The first differences of a copy, each as the predicate of a sentence: `lacks the key a`. */
export function differences(original: Entries, copy: Entries): string[] {
  const keys = [...new Set([...original.keys(), ...copy.keys()])].filter((key) => original.get(key) !== copy.get(key));
  const lines = keys.slice(0, DIFFERENCES_MAX).map((key) => {
    if (!copy.has(key)) return `lacks the key ${key}`;
    if (!original.has(key)) return `has the key ${key}, which the cluster does not have`;
    return `has "${copy.get(key)!.slice(0, 40)}" for ${key}, not "${original.get(key)!.slice(0, 40)}"`;
  });
  return keys.length > DIFFERENCES_MAX ? [...lines, `differs in ${keys.length - DIFFERENCES_MAX} more keys`] : lines;
}
