import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import { RAFT_COLUMN_FAMILY, applyStateKey } from '#kit/store/layout';
import { decodeApplyState } from '#kit/store/records';

import type { FakePeer } from './fake-peer';
import type { ScriptedStore } from './scripted-store';

/** The property that the data on disk equals the result of applying all entries up to the applied index. */
export const APPLIED_STATE = 'applied state';

/**
 * Checks that no reader is open. Only the answer to a read passes a reader to the caller; any other open reader would
 * leak.
 */
export function expectNoReaders({ engine }: ScriptedStore, when: string): void {
  check(
    engine.openReaders === 0,
    APPLIED_STATE,
    () =>
      `${when}, and all readers of answers were closed. ` +
      `Expected no open reader, found ${engine.describeOpenReaders()}.`,
    () => engine.leak(),
  );
}

/** An applied index that is too high is harm: after a restart, the store never applies the entries in between. */
export function skipsEntries(appliedIndex: number, expected: number): boolean {
  return appliedIndex > expected;
}

/** Checks that the disk and the peer both have the expected applied index. */
export function expectIndex(
  { disk }: ScriptedStore,
  { regionId, applyState }: FakePeer,
  index: number,
  when: string,
): void {
  const { appliedIndex } = decodeApplyState(disk.tree.get(RAFT_COLUMN_FAMILY, applyStateKey(regionId)));
  check(
    appliedIndex === index,
    APPLIED_STATE,
    () => `${when}. Expected the applied index ${index} on disk, found ${appliedIndex}.`,
    () => ({
      region: regionId,
      comparison: compareValues(index, appliedIndex, 'applied index on disk'),
      unsafe: skipsEntries(appliedIndex, index),
    }),
  );
  check(
    applyState.appliedIndex === index,
    APPLIED_STATE,
    () =>
      `${when}. Expected the applied index ${index} in \`applyState\` of the peer, as on disk, found ` +
      `${applyState.appliedIndex}.`,
    () => ({ region: regionId, comparison: compareValues(index, applyState.appliedIndex, 'applyState.appliedIndex') }),
  );
}

/** Call it in `applyAdmin`. The applied index may be set just before or just after an entry's command runs. */
export function expectAppliedUpTo({ applyState: { appliedIndex } }: FakePeer, index: number): void {
  check(
    appliedIndex === index - 1 || appliedIndex === index,
    APPLIED_STATE,
    () =>
      `applyAdmin was called for entry ${index}. Expected the applied index ${index - 1} or ${index} in ` +
      `\`applyState\` of the peer then, found ${appliedIndex}.`,
  );
}
