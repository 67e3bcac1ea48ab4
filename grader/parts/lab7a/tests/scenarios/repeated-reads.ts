/** A caller that repeats a read after `DiskError`. The repetition may fail too, but an answer must be correct. */
import { bytesOf, textOf } from '#kit/bytes';
import { COLUMN_FAMILIES, type ColumnFamily } from '#kit/column-family';
import type { EngineSnapshot } from '#kit/engine';
import { check, checkBytes } from '#harness/scenario/check';
import type { DescribeSubject } from '#harness/verdict/subject';

import { allowDiskError } from './engine-store';

const ATTEMPTS = 3;

/**
 * @param state the whole content of the snapshot, by "column family/key"
 * @param about says whether a wrong answer shows harm
 */
export async function checkRepeatedReads(
  snapshot: EngineSnapshot,
  state: ReadonlyMap<string, Uint8Array>,
  about?: DescribeSubject,
) {
  for (const [i, cf] of COLUMN_FAMILIES.entries()) {
    const names = [...state.keys()].filter((name) => name.startsWith(`${cf}/`)).toSorted();
    const entries = names.map((name) => [name.slice(cf.length + 1), state.get(name)!] as const);
    const isDescending = i % 2 === 1;
    if (!(await scan(snapshot, cf, isDescending ? entries.toReversed() : entries, isDescending, about))) continue;
    for (const [key, value] of entries) {
      const got = await repeat(() => snapshot.get(cf, bytesOf(key)));
      if (got !== undefined) checkBytes(got.answer, value, 'last put', `After a DiskError, get ${cf}/${key}`, about);
    }
  }
}

/** Returns whether a call has failed. */
async function scan(
  snapshot: EngineSnapshot,
  cf: ColumnFamily,
  entries: readonly (readonly [string, Uint8Array])[],
  isDescending: boolean,
  about: DescribeSubject | undefined,
): Promise<boolean> {
  const iterator = snapshot.iterator(cf, { isDescending });
  const print = (key: string | undefined): string => (key === undefined ? 'the end' : JSON.stringify(key));
  let hasFailed = false;
  for (const [key, value] of [...entries, []]) {
    const got = await repeat(() => iterator.next());
    hasFailed ||= got?.hasFailed ?? true;
    if (got === undefined) break;
    const found = got.answer && textOf(got.answer.key);
    const message = (): string => {
      const rule = ' An earlier next of this iterator threw DiskError. It must throw again, or go on without a gap.';
      return `A scan of ${cf}: expected ${print(key)}, found ${print(found)}.${hasFailed ? rule : ''}`;
    };
    check(found === key, 'scan', message, about);
    checkBytes(got.answer?.value, value, 'scan', `A scan of ${cf}, at ${print(key)}`, about);
  }
  iterator.close();
  return hasFailed;
}

/** Returns `undefined` if all attempts fail. */
async function repeat<Answer>(read: () => Promise<Answer>) {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++)
    try {
      return { answer: await read(), hasFailed: attempt > 0 };
    } catch (error) {
      allowDiskError(error);
    }
  return undefined;
}
