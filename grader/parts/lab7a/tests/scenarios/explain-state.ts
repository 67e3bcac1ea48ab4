/** Says in the terms of batches why the content of an engine is wrong. */
import { equalBytes } from '#kit/bytes';

export interface Batch {
  readonly id: number;
  /** The keys of its writer after it, by `cf/key`. */
  readonly state: ReadonlyMap<string, Uint8Array>;
  /** For each writer, the position of its last completed batch when this one began. */
  readonly after: readonly number[];
  outcome: 'was not acknowledged' | 'was acknowledged without sync' | 'was acknowledged with sync';
}

type Value = Uint8Array | undefined;

export function isSameValue(one: Value, other: Value): boolean {
  return one === undefined || other === undefined ? one === other : equalBytes(one, other);
}

/** Names the batch that is torn, given that `key` has a wrong value and the batch at `position` seems the last one. */
export function explainValue(
  client: string,
  batches: readonly Batch[],
  position: number,
  { key, found }: { readonly key: string; readonly found: Value },
): string {
  const valueAt = (at: number): Value => batches[at]?.state.get(key);
  const changesKey = (at: number): boolean => !isSameValue(valueAt(at), valueAt(at - 1));
  const marker = `raft/${client} last`;
  const rule = `Each batch also puts its number into "${marker}", and the engine has ${batches[position]!.id} there.`;
  const tell = (at: number, what: string): string =>
    `Batch ${batches[at]!.id} of ${client} ${what}. The batch ${batches[at]!.outcome}.\n${rule}`;
  const later = batches.findIndex((_, at) => at > position && isSameValue(valueAt(at), found));
  const isOld = batches.some((_, at) => at < position && isSameValue(valueAt(at), found));
  if (later >= 0 && (later === position + 1 || !isOld))
    return tell(later, `is torn: the engine has its change of "${key}", but not the whole batch`);
  if (!isOld) return `The engine has a value for "${key}" that no surviving batch has written.\n${rule}`;
  const missed = batches.findLastIndex((_, at) => at <= position && changesKey(at));
  const fate = missed === position ? 'is torn' : 'is lost or torn, although a later batch is there';
  return tell(missed, `${fate}: the engine lacks its change of "${key}"`);
}
