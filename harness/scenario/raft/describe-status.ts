import type { CheckSubject } from '#harness/verdict/subject';
import { compareFields } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import type { RaftStatus } from '#kit/raft/state';

/** Describes a node's role: `2 follows 1 in term 3`. */
export function describeRole({ id, role, term, leader }: RaftStatus): string {
  if (role === 'leader') return `${id} leads term ${term}`;
  if (role === 'candidate') return `${id} is a candidate in term ${term}`;
  return leader === 0 ? `${id} follows nobody in term ${term}` : `${id} follows ${leader} in term ${term}`;
}

/** Describes a node's status: `2 follows 1 in term 3; vote 1, last entry 7, commit 6, applied 6`. */
export function describeStatus(status: RaftStatus): string {
  const { vote, lastIndex, commit, applied } = status;
  return `${describeRole(status)}; vote ${vote}, last entry ${lastIndex}, commit ${commit}, applied ${applied}`;
}

/**
 * Describes the fields of a status that differ from the expected ones: `expected term 2, leader 1` and
 * `found term 3, leader 0`. Returns `undefined` if none differs.
 */
export function compareStatus(
  expected: Partial<RaftStatus>,
  found: RaftStatus,
): { expected: string; found: string } | undefined {
  const fields = (Object.keys(expected) as (keyof RaftStatus)[]).filter(
    (field) => !equalValues(expected[field], found[field]),
  );
  if (fields.length === 0) return undefined;
  const text = (status: Partial<RaftStatus>): string =>
    fields.map((field) => `${field} ${String(status[field]) || 'none'}`).join(', ');
  const [wanted, actual] = printBoth({ ...found, ...expected }, found, text);
  return { expected: wanted, found: actual };
}

/** Whether a commit index is expected, and the node's is higher. A lower one only delays entries. */
export function commitsTooMuch(expected: Partial<RaftStatus>, found: RaftStatus): boolean {
  return expected.commit !== undefined && found.commit > expected.commit;
}

/** The subject of a check that compares the status of a node. */
export function aboutStatus(expected: Partial<RaftStatus>, found: RaftStatus): CheckSubject {
  const comparison = compareFields(expected, found);
  const fields = comparison.map(({ label }) => (label === 'lastIndex' ? 'log' : label));
  return { actors: [`node ${found.id}`], fields, comparison };
}
