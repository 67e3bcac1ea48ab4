import { bytesOf } from '#kit/bytes';
import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import type { Engine } from '#kit/engine';

/** Beside the records of `SchedulerDisk`. */
const IDENTITY_KEY = Uint8Array.of(0x10);

/**
 * Returns the identity in the scheduler's replicated state, and first writes `proposal` there if it has none. Each new
 * scheduler calls this. Exactly one identity results, because `GroupEngine` ties the read and the write to one term,
 * and nobody learns a proposal before it is committed.
 * @throws the errors of the engine
 */
export async function agreeOnIdentity(engine: Engine, proposal: string): Promise<string> {
  const cf = DEFAULT_COLUMN_FAMILY;
  const snapshot = engine.snapshot();
  try {
    const found = await snapshot.get(cf, IDENTITY_KEY);
    if (found !== undefined) return String.fromCharCode(...found);
  } finally {
    snapshot.close();
  }
  await engine.write([{ type: 'put', cf, key: IDENTITY_KEY, value: bytesOf(proposal) }], { sync: true });
  return proposal;
}
