/**
 * The faults of `Files`. A window of time would miss the few microseconds between two calls. So a scenario divides its
 * run into numbered stages, such as a recovery, and draws at most one fault for each; see `ScenarioContext.fileFault`.
 */
import { actorName } from '#harness/simulation/address';
import { ON_STORE } from '#harness/simulation/faults/families';
import type { FaultDescription } from '#harness/simulation/faults/fault-definition';

/** The `call` of a crash that follows the last call of its stage. */
export const AFTER_STAGE = 0;

/** What happens. `call` counts the calls of the stage from 1, and `file` the files that are not empty from 0. */
export type FileEffect =
  | { readonly kind: 'power failure' | 'process exit'; readonly call: number }
  | {
      readonly kind: 'failing call';
      readonly call: number;
      /** Whether a write stores a part of its bytes, and a sync drops sectors. Default: the call has no effect. */
      readonly doesHarm?: boolean;
      /** So many later calls of the same method fail too, until the stage ends. Default: 0. */
      readonly repeats?: number;
      /** Whether the power fails in the next call of the same method, which could repair the harm. Default: false. */
      readonly precedesPowerFailure?: boolean;
    }
  | { readonly kind: 'full disk'; readonly freeBytes: number }
  | { readonly kind: 'flipped bit'; readonly file: number; readonly byte: number; readonly bit: number };

/** `store` and `atMs` tell a report where and when the fault has happened. A replay needs only the stage. */
export type FileFault = FileEffect & { readonly stage: number; readonly store: number; readonly atMs: number };

function describe(fault: FileFault): string {
  const store = actorName(fault.store);
  if (fault.kind === 'full disk') return `the disk of ${store} has room for only ${fault.freeBytes} more bytes`;
  if (fault.kind === 'flipped bit') return `bit ${fault.bit} of byte ${fault.byte} flips in a file of ${store}`;
  if (fault.kind === 'failing call') return `a call of the files of ${store} fails`;
  const what = fault.kind === 'power failure' ? `${store} loses its power` : `the process of ${store} ends`;
  return fault.call === AFTER_STAGE ? what : `${what} during a call of its files`;
}

export const FILE_FAULTS: readonly FaultDescription<FileFault>[] = (
  ['power failure', 'process exit', 'failing call', 'full disk', 'flipped bit'] as const
).map((kind) => ({ kind, ...ON_STORE, describe, time: ({ atMs }) => ({ fromMs: atMs, toMs: atMs }) }));
