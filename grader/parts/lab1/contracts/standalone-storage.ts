import { blame } from '#grader/diagnosis/contracts/breach';
import {
  type Call,
  type Clause,
  type Contracts,
  type Effect,
  underCourseRule,
} from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';
import { equalValues } from '#harness/checkers/difference';
import type { WriteBatch } from '#kit/engine';
import { type ErrorCode, NotImplemented, TypeKVError } from '#kit/errors';
import type * as Storage from '#labs/lab1/standalone-storage';

import type { EngineWrite } from './observed-engine';
import {
  describeBatch,
  hasCode,
  isFamily,
  refusalsOf,
  showError,
  showOperation,
  slotId,
  valueAfter,
} from './operations';
import { CheckedReader } from './storage-reader';
import { StorageState } from './storage-state';
import { StorageWrite } from './stored-data';

const LEAVES_ENGINE: Clause = {
  broken: 'opened the engine before `start` was called, so the storage accepted a call too early',
  hint: 'Which method opens the storage, and what must happen to calls until it has completed?',
};

const OPENS_ENGINE: Clause = {
  broken: 'completed before the engine was open',
  hint: 'What may the caller do as soon as `start` has completed? What does the engine need for that?',
};

const CLOSES_ENGINE: Clause = {
  broken: 'completed before the engine was closed',
  hint: 'What must be finished when `stop` completes? Is that also true for a second call of `stop`?',
  exam: {
    rule: '`stop` completes only after the writes in flight have ended and the engine is closed.',
    harm: 'The process can exit during a write, or a new storage finds the files still open.',
  },
};

const STOPS_AGAIN: Clause = {
  broken: 'failed, although the disk had not failed',
  hint: 'In which states can the storage be when `stop` is called? May any of them make it fail?',
};

const STOPS_AT_ONCE: Clause = {
  broken: 'took effect too late: the storage accepted a call after `stop` was called',
  hint: 'When must calls begin to fail with `Stopped`? What has your `stop` done before its first `await`?',
  exam: {
    rule: 'Once `stop` is called, every call fails with `Stopped`, even while the engine is still closing.',
    harm: 'A write starts on an engine that is closing, so it can be lost or keep the store from stopping.',
  },
};

const REFUSES: Clause = {
  broken: 'did not refuse an invalid call with the right error',
  hint: 'Which row of the table in "Errors" applies to this call? Who checks that, your code or the engine?',
};

const ACCEPTS: Clause = {
  broken: 'refused a valid call',
  hint: 'Does any row of the table in "Errors" apply at the moment of this call? May anything else affect it?',
};

const REJECTS: Clause = {
  broken: 'threw an error instead of returning a promise that rejects',
  hint: 'A caller may await the result later. What happens to an exception in a function that is not `async`?',
};

const PASSES_ERRORS: Clause = {
  broken: "did not pass the engine's error to its caller",
  hint: 'What do you know about the disk after a write has failed? What must the caller learn?',
};

const AWAITS_ENGINE: Clause = {
  broken: 'completed before the engine had written the batch',
  hint: 'What may the caller assume when the promise completes? When does that become true?',
  exam: notes.ANSWERS_AFTER_WRITE,
};

const SYNCS: Clause = {
  broken: 'completed before its batch was synced',
  hint: 'Which completed writes of the engine can a crash lose?',
  exam: {
    rule: 'A write completes only when it is synced, because the answer promises that it survives a crash.',
    harm: 'A power failure loses data that the client believes to be safe. Until then, every read looks right.',
    question: 'What must have happened to the batch when the call completes?',
  },
};

const IS_ATOMIC: Clause = {
  broken: 'gave the engine only a part of its batch',
  hint: 'What does a reader see, and what does a crash leave, when the engine has written just this part?',
  exam: {
    rule: 'A batch reaches the engine as one write, so that it takes effect as a whole or not at all.',
    harm: 'A reader or a crash finds half of a batch, and data that must change together contradict each other.',
  },
};

const RELEASES_SNAPSHOTS: Clause = {
  broken: "returned a reader whose `close` leaves the engine's snapshot open",
  hint: 'What does the reader get from the engine, and who releases it?',
  detail: 'open handles',
};

const states = new WeakMap<object, StorageState>();

function stateOf(call: Call): StorageState {
  return states.get(call.self as object)!;
}

export const STANDALONE_STORAGE: Contracts<typeof Storage> = {
  StandaloneStorage: {
    construct(call, engine) {
      const state: StorageState = new StorageState(call, engine, (effect, batch) => checkWhole(state, effect, batch));
      call.replaceArgument(engine, state.engine.standIn);
      call.onReturn((storage) => {
        states.set(storage, state);
        if (state.engine.open !== 'not called') state.earlyOpener = call;
      });
    },
    start(call) {
      const state = stateOf(call);
      call.given(() => 'It was called on a new storage.');
      call.onReturn(() => {
        state.isStarted = true;
        call.expect(OPENS_ENGINE, { 'engine.open()': ['completed', state.engine.open] });
      });
    },
    stop(call) {
      const state = stateOf(call);
      const given = `${state.describe()} Writes in flight: ${state.data.inFlight.size}.`;
      state.stop ??= call;
      call.requires(state.isStarted);
      call.given(() => given);
      call.onReturn(() => call.expect(CLOSES_ENGINE, { 'engine.close()': ['completed', state.engine.close] }));
      call.onThrow((error) => {
        const isOwn = error instanceof TypeKVError && error.code !== 'DiskError';
        call.check(!isOwn, STOPS_AGAIN, () => ({ ending: ['completes', showError(error)] }));
      });
    },
    write(call, batch) {
      const state = stateOf(call);
      const refusals = [...state.refusals(), ...refusalsOf(batch)];
      const write = new StorageWrite(call, batch, refusals.length > 0);
      const [first, phase] = [state.engine.writes.length, state.describe()];
      const stopping = (): string => (refusals.length === 0 && state.stop ? ' `stop` was called afterwards.' : '');
      const engineWrites = (): EngineWrite[] => state.engine.writes.slice(first);
      let hasReturned = false;
      void Promise.resolve().then(() => (hasReturned = true));
      state.data.begin(write);
      call.given(() => `${describeBatch(write.batch)} ${phase}${stopping()}`);
      checkRefusals(call, state, refusals);
      call.onThrow((error) => {
        state.data.end(write, false);
        const values = () => ({ ending: [`rejects with ${showError(error)}`, 'throws it'] }) as const;
        call.check(hasReturned || !(error instanceof TypeKVError), REJECTS, values);
        checkEngineError(write, engineWrites(), error);
      });
      call.onReturn(() => {
        state.data.end(write, true);
        checkEngineError(write, engineWrites(), undefined);
        if (write.batch.length > 0) checkDurable(call, engineWrites());
      });
    },
    reader(call) {
      const state = stateOf(call);
      const { engine, data, readers, snapshots } = state;
      const [earlier, phase] = [engine.allSnapshots.length, state.describe()];
      call.given(() => phase);
      checkRefusals(call, state, state.refusals());
      call.replaceResult((reader) => {
        const opened = engine.allSnapshots.slice(earlier).filter((snapshot) => engine.snapshots.has(snapshot));
        for (const snapshot of opened) snapshots.add(snapshot);
        const checked = new CheckedReader(call, {
          data,
          disk: state.isDataKnown ? engine.disk : undefined,
          isOfEngine: opened.includes(reader),
          isStopped: () => state.stop !== undefined,
        });
        readers.add(checked);
        return checked.standInFor(reader, () => readers.delete(checked) && checkReleased(call, state));
      });
    },
  },
};

/** Checks that a call is refused with one of the codes, and not at all if there are none. */
function checkRefusals(
  call: Call,
  { engine, stop, isStarted, earlyOpener }: StorageState,
  codes: readonly ErrorCode[],
): void {
  const expected = codes.length === 0 ? 'success' : `the error ${codes[0]}`;
  // If `start` has completed too early, the engine refuses valid calls.
  call.requires(!isStarted || engine.open === 'completed');
  const isEngineOpen = engine.open === 'completed' && engine.close === 'not called';
  call.onReturn(() => {
    const values = { ending: [expected, 'success'] } as const;
    // A storage may leave these refusals to its engine. Then the fault is in the method that left the engine open.
    if (isEngineOpen && stop)
      blame(stop, { clause: STOPS_AT_ONCE, given: 'A write or a reader was requested after the call.', values });
    if (isEngineOpen && !isStarted && earlyOpener)
      blame(earlyOpener, { clause: LEAVES_ENGINE, given: 'A write or a reader was requested before `start`.', values });
    call.check(codes.length === 0, underCourseRule(REFUSES, 'keyLimit', codes[0] === 'KeyTooLarge'), () => values);
  });
  call.onThrow((error) => {
    if (error instanceof NotImplemented || hasCode(error, ['DiskError'])) return;
    const values = () => ({ ending: [expected, showError(error)] }) as const;
    if (codes.length > 0) call.check(hasCode(error, codes), REFUSES, values);
    else call.check(!(error instanceof TypeKVError), ACCEPTS, values);
  });
}

/** With concurrent writes, it is unknown to which of them a failed write of the engine belongs. */
function checkEngineError({ call, concurrent }: StorageWrite, writes: readonly EngineWrite[], thrown: unknown): void {
  const failed = writes.find(({ error }) => hasCode(error, ['DiskError']));
  if (failed === undefined || concurrent.length > 0) return;
  const yours = thrown === undefined ? 'success' : showError(thrown);
  call.expect(PASSES_ERRORS, { ending: [showError(failed.error), yours] }, failed.effect);
}

/** @param writes those of the engine since the call. With group commit, any of them can carry the batch */
function checkDurable(call: Call, writes: readonly EngineWrite[]): void {
  const done = writes.filter(({ isDone }) => isDone);
  const progress = writes.length === 0 ? 'not called' : 'in flight';
  call.check(done.length > 0, AWAITS_ENGINE, () => ({ 'engine.write()': ['completed', progress] }), writes[0]?.effect);
  call.expect(SYNCS, { synced: [true, done.some(({ isDurable }) => isDurable)] }, done[0]?.effect);
}

/** Checks that the engine does not get some operations of a write without another one that changes a key. */
function checkWhole({ data, engine }: StorageState, effect: Effect, batch: WriteBatch): void {
  const sent = new Set(batch.map(slotId));
  const inFlight = [...data.inFlight].filter(({ slots }) => slots.size > 0);
  const write = inFlight.find(({ slots }) => [...sent].every((slot) => slots.has(slot)));
  // With group commit, the batch can be the sum of smaller ones.
  const hasWhole = inFlight.some(({ slots }) => [...slots.keys()].every((slot) => sent.has(slot)));
  if (write === undefined || sent.size === 0 || hasWhole) return;
  const missing = [...write.slots.values()].find((operation) => {
    const stored = isFamily(operation.cf) ? engine.disk?.tree.shared(operation.cf, operation.key) : undefined;
    return !sent.has(slotId(operation)) && !equalValues(stored, valueAfter(operation));
  });
  if (missing === undefined) return;
  const values = { keys: [write.slots.size, sent.size], [showOperation(missing)]: ['included', 'missing'] } as const;
  write.call.expect(IS_ATOMIC, values, effect);
}

/** Readers may share a snapshot, so it must be closed only with the last of them. */
function checkReleased(call: Call, { engine, readers, snapshots, stop }: StorageState): void {
  if (readers.size > 0 || stop !== undefined) return;
  const open = [...engine.snapshots].filter(([snapshot]) => snapshots.has(snapshot));
  call.given(() => 'All readers are closed.');
  call.expect(RELEASES_SNAPSHOTS, { 'open snapshots': [0, open.length] }, open[0]?.[1]);
}
