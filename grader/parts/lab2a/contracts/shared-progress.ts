/**
 * Finds the function that has given two members the same `Progress` or `inflight`. That does no harm in a solution that
 * only replaces them. So the function is a suspect, and is blamed when a later call changes the shared object.
 */
import type { Call, Clause, Values } from '#grader/diagnosis/contracts/contract';
import { equalValues } from '#harness/checkers/difference';
import type { RaftState } from '#kit/raft/state';

const SHARES_NOTHING: Clause = {
  broken: 'gave two members the same `Progress` object or the same `inflight` array',
  hint: 'If you change it for one member, what happens to the other? Does `{ ...object }` copy an array inside it?',
};

const suspects = new WeakMap<object, Call>();

/** The shared objects, each with a table that names two of its owners. */
function findShared({ progress, config }: RaftState): Map<object, Values> {
  const [owners, shared] = [new Map<object, number>(), new Map<object, Values>()];
  const add = (name: string, object: object, id: number): void => {
    const owner = owners.get(object);
    if (owner !== undefined) shared.set(object, { [`${name} of ${owner} and ${id}`]: ['separate', 'shared'] });
    else if (object) owners.set(object, id);
  };
  for (const [id, record] of progress) {
    add('Progress', record, id);
    if (id !== config.id) add('inflight', record.inflight, id);
  }
  return shared;
}

export function expectNothingShared(call: Call, state: RaftState): void {
  for (const values of findShared(state).values()) call.expect(SHARES_NOTHING, values);
}

/** Call it before the other checks of the call are added. */
export function watchSharing(call: Call, state: RaftState): void {
  for (const [object, values] of findShared(state)) {
    if (!suspects.has(object) && call.caller) suspects.set(object, call.caller);
    const before = { ...object };
    call.onReturn(() => {
      const isKept = equalValues(before, { ...object });
      suspects.get(object)?.check(isKept, { ...SHARES_NOTHING, corrupts: true }, () => values);
    });
  }
  call.onReturn(() => {
    for (const object of findShared(state).keys()) if (!suspects.has(object)) suspects.set(object, call);
  });
}
