/** What all requests of transactions promise about their use of the `MvccStore`. */
import { type Breach, blame, findNoResponse } from '#grader/diagnosis/contracts/breach';
import type { Call, Clause, Effect } from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';
import { ObservedReads } from '#grader/parts/lab4a/contracts/observed-reads';
import { showList } from '#grader/diagnosis/contracts/values';
import { equalValues } from '#harness/checkers/difference';
import type { PeekedReader } from '#harness/simulation/disk/peek';
import { keyId } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { decodeUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { printEnds } from '#kit/print-ends';

const HOLDS_LATCHES: Clause = {
  broken: 'wrote a key without holding its latch',
  hint: 'Which method of the store acquires latches, and which keys does it need to know?',
  exam: {
    rule: 'A request holds the latch of each key that it writes, from its read until its write.',
    harm: 'Two requests both check a key before either writes, so both succeed, and one update is lost.',
  },
};

const AWAITS_STORE: Clause = {
  broken: 'answered before its call of `store.update` had finished',
  hint: 'A client relies on the response at once. What must be on disk by then?',
  exam: notes.ANSWERS_AFTER_WRITE,
};

const AWAITS_READS: Clause = {
  broken: 'gave the store a function that returned while it was still reading',
  hint: 'The store takes the batch and the result when your function returns. Do you await the work for every key?',
};

const PASSES_ERRORS: Clause = {
  broken: 'returned a response, although the store had thrown an error',
  hint: 'If the store throws, what do you know about the batch? What will the client conclude from your response?',
};

export const PASSES_READ_ERRORS: Clause = {
  broken: 'continued after a read had failed, and its outcome is wrong',
  hint: 'If `get` or `next` rejects, what do you know about the key? Where does your code catch this error?',
};

const READS_INSIDE: Clause = {
  broken: 'used an `MvccTransaction` after the call of `store.read` or `store.update` had ended',
  hint: 'For how long is the snapshot of a transaction open?',
};

const USES_STORE: Clause = {
  broken: 'answered without reading the store',
  hint: 'Can you know the right response without reading the current data?',
};

const ONE_BATCH: Clause = {
  broken: 'wrote more than one batch for a single request',
  hint: 'What does another request see between your batches? What if the store crashes between them?',
};

const ONE_MOMENT: Clause = {
  broken: 'used data from an old snapshot, although a newer snapshot had different data',
  hint: 'Each call of `read` or `update` opens a new snapshot. What can other requests do between two of them?',
};

/** What a request did, and one of the snapshots that it has opened. */
export interface Outcome<Response> {
  readonly response: Response;
  readonly batch: WriteBatch;
  readonly data: PeekedReader;
  /** All snapshots of the request, in order. */
  readonly snapshots: readonly PeekedReader[];
}

export interface RequestContract<Response> {
  /** Says what the request got. */
  given(): string;
  /** Whether the response can be known without the store, for example because the request is repeated. */
  readonly maySkipStore: boolean;
  /** Only the page of lab4c requires this. */
  readonly closesIterators: boolean;
  /** Set it if the request may write several batches. It then has no single moment, so this replaces `judge`. */
  readonly judgeParts?: (written: WriteBatch, snapshots: readonly PeekedReader[]) => Breach | undefined;
  /** Finds a clause that is broken if the request took effect at the moment of `outcome.data`. */
  judge(outcome: Outcome<Response>): Breach | undefined;
}

/** One call of `store.read` or `store.update`. */
interface Access {
  readonly effect: Effect;
  reads?: ObservedReads;
  batch: WriteBatch;
  /** The number of reads that were in flight when the solution's function returned. */
  readsLeft?: number;
  /** What the solution's function has returned or thrown. */
  own?: unknown;
  /** `replaced` and `failed`: the store has returned or thrown something else than that. */
  ending: 'pending' | 'passed on' | 'replaced' | 'failed';
}

type Run = (transaction: MvccTransaction) => Promise<unknown>;

export function checkRequest<Response>(
  call: Call<Response>,
  store: MvccStore,
  contract: RequestContract<Response>,
): void {
  const accesses: Access[] = [];
  const standIn = call.standIn(store, {
    read: (effect, _, run) => accesses.push(observeAccess(call, contract, effect, [], run)),
    update: (effect, _, keys, run) => accesses.push(observeAccess(call, contract, effect, [...keys], run)),
  });
  call.replaceArgument(store, standIn);
  call.onReturn((response) =>
    blame(
      call,
      findMisuse(contract, accesses) ??
        findNoResponse(response, contract.given) ??
        blameFailedRead(findWrongOutcome(contract, accesses, response), accesses),
    ),
  );
  call.onThrow((error) => {
    for (const { reads } of accesses) reads?.checkThrown(error, contract.given);
    const ended = accesses.find(({ reads, own }) => own !== error && reads?.hasThrown(error));
    const values = { ending: ['returns', 'throws ReaderClosed'] } as const;
    if (ended && error instanceof TypeKVError && error.code === 'ReaderClosed')
      blame(call, { clause: READS_INSIDE, given: contract.given(), values, effect: ended.effect });
  });
}

function observeAccess(
  call: Call,
  { given, closesIterators }: RequestContract<never>,
  effect: Effect,
  latched: readonly Uint8Array[],
  run: Run,
): Access {
  const access: Access = { effect, batch: [], ending: 'pending' };

  // The store calls `run`, which is the solution's function.
  const observeRun = (running: Effect, transaction: MvccTransaction): void => {
    const reads = new ObservedReads(call, running, transaction);
    access.reads = reads;
    running.onThrow((error) => {
      access.own = error;
    });
    running.onReturn((result) => {
      access.own = result;
      access.readsLeft = reads.readsInFlight;
      access.batch = [...transaction.batch];
      blame(call, findUnlatched(given, access, latched));
      if (closesIterators) reads.checkIteratorsClosed(given);
    });
  };
  // A stand-in observes the methods of an object, so `run` is wrapped in one.
  const standIn = call.standIn({ run }, { run: observeRun });
  effect.replaceArgument(run, standIn.run);

  // The store itself returns or throws after `run` has ended.
  effect.onReturn((result) => {
    access.ending = result === access.own ? 'passed on' : 'replaced';
  });
  effect.onThrow((error) => {
    access.ending = error === access.own ? 'passed on' : 'failed';
  });
  return access;
}

function findUnlatched(
  given: () => string,
  { batch, effect }: Access,
  keys: readonly Uint8Array[],
): Breach | undefined {
  const latched = new Set(keys.map(keyId));
  const missing = batch.map(({ key }) => decodeUserKey(key)).find((key) => !latched.has(keyId(key)));
  if (missing === undefined) return undefined;
  const values = { 'latched keys': [`include ${printEnds(missing)}`, showList(keys)] } as const;
  return { clause: HOLDS_LATCHES, given: `${given()} It wrote in a call of \`${effect.method}\`.`, values, effect };
}

function findMisuse(
  { given, maySkipStore, judgeParts }: RequestContract<never>,
  accesses: readonly Access[],
): Breach | undefined {
  const breach = (clause: Clause, values: Breach['values'], access?: Access): Breach => ({
    clause,
    given: given(),
    values,
    effect: access?.effect,
  });
  const last = accesses.at(-1);
  const pending = accesses.find(({ effect, ending }) => effect.method === 'update' && ending === 'pending');
  const written = accesses.filter(({ batch, ending }) => batch.length > 0 && ending !== 'failed');
  if (last === undefined) return maySkipStore ? undefined : breach(USES_STORE, { snapshots: ['at least 1', 0] });
  if (pending !== undefined) return breach(AWAITS_STORE, { update: ['done', 'in flight'] }, pending);
  if (last.ending === 'failed') return breach(PASSES_ERRORS, { ending: ['throws', 'returns'] }, last);
  return written.length > 1 && !judgeParts
    ? breach(ONE_BATCH, { batches: [1, written.length] }, written[1])
    : undefined;
}

/** After a failed read, a request need not answer at all, so its mistake is that it has continued. */
function blameFailedRead(breach: Breach | undefined, accesses: readonly Access[]): Breach | undefined {
  const hasFailed = accesses.some(({ reads }) => reads?.unreadData !== undefined);
  return breach && hasFailed ? { ...breach, clause: PASSES_READ_ERRORS } : breach;
}

/** A request that writes must be right for the snapshot of that update. Another one may choose among its snapshots. */
function findWrongOutcome<Response>(
  { judge, judgeParts }: RequestContract<Response>,
  accesses: readonly Access[],
  response: Response,
): Breach | undefined {
  const snapshots = accesses.flatMap(
    ({ reads, ending }) => (ending === 'passed on' && (reads?.data ?? reads?.unreadData)) || [],
  );
  if (snapshots.length < accesses.length) return undefined;
  if (judgeParts && accesses.filter(({ effect }) => effect.method === 'update').length > 1)
    return judgeParts(
      accesses.flatMap(({ batch }) => batch),
      snapshots,
    );
  const writer = accesses.findIndex(({ batch }) => batch.length > 0);
  const batch = accesses[writer]?.batch ?? [];
  const breaches = snapshots.map((data) => judge({ response, batch, data, snapshots }));
  const breach = breaches.at(writer);
  if (breach === undefined || (writer < 0 && breaches.includes(undefined))) return undefined;
  // The work that the outcome lacks may only be late.
  const { readsLeft = 0 } = accesses.at(writer)!;
  if (readsLeft > 0) return { ...breach, clause: AWAITS_READS, values: { 'reads in flight': [0, readsLeft] } };
  const wasRightEarlier = breaches.slice(0, writer).includes(undefined);
  const hasMixed = writer < 0 && breaches.some((other) => !equalValues(other?.values, breach.values));
  return wasRightEarlier || hasMixed ? { ...breach, clause: ONE_MOMENT } : breach;
}
