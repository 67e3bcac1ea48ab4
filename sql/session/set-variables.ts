import { sqlError } from '#kit/sql/errors';
import type { NamesAssignment, SetNode, VariableAssignment } from '#sql/parser/session-nodes';
import { characterSetNamed, resolveUtf8 } from '#sql/values/character-sets';
import { collationNamed, defaultCollationOf } from '#sql/values/collations';

import type { SessionState } from './session-state';
import type { StatementRun } from './statement-run';
import type { TypedValue } from './user-variables';
import { connectionCollation } from './variable-values';
import type { VariableChange } from './variables';

/** Runs `SET`. It has all effects or none: all values are computed and checked before a system variable changes. */
export async function setVariables(state: SessionState, run: StatementRun, { assignments }: SetNode): Promise<void> {
  const { variables, userVariables, transaction } = state;
  const nodes = assignments.flatMap((assignment) => ('value' in assignment && assignment.value) || []);
  const values = (await run.evaluate(nodes)).values();
  const steps: (() => void)[] = [];
  try {
    for (const assignment of assignments) {
      if (!('name' in assignment)) {
        const changes = changesOfNames(state, assignment);
        steps.push(() => variables.apply(changes));
      } else if (assignment.scope === 'user') userVariables.set(assignment.name, values.next().value!);
      else steps.push(prepare(state, assignment, assignment.value && values.next().value));
    }
  } catch (error) {
    // Only an assignment shows whether the server has room for a user variable, so these are undone instead.
    userVariables.startAttempt();
    throw error;
  }
  const wasAutocommit = variables.isOn('autocommit');
  for (const step of steps) step();
  if (!wasAutocommit && variables.isOn('autocommit')) await transaction.commit();
}

/** Checks an assignment to a system variable, and returns the function that carries it out. */
function prepare(state: SessionState, { name, scope }: VariableAssignment, given: TypedValue | undefined): () => void {
  const { variables, transaction } = state;
  const isGlobal = scope === 'global';
  const changes = variables.check({ name, isGlobal }, given?.value, (warning) => state.warn(warning));
  if (isGlobal) return () => variables.applyGlobally(changes);
  const [changed, value] = changes[0]!;
  const chosen =
    changed === 'transaction_isolation'
      ? { renewsSnapshot: value !== 'REPEATABLE-READ' }
      : changed === 'transaction_read_only'
        ? { isReadOnly: value === 1n }
        : undefined;
  if (chosen === undefined) return () => variables.apply(changes);
  if (scope === 'next' && transaction.isOpen)
    throw sqlError(
      'ER_CANT_CHANGE_TX_CHARACTERISTICS',
      "Transaction characteristics can't be changed while a transaction is in progress",
    );
  return () => {
    if (scope === 'session') variables.apply(changes);
    transaction.chooseNext(chosen);
  };
}

/** A character set that is named without a collation gets its default collation. */
export function changesOfNames(state: SessionState, assignment: NamesAssignment): readonly VariableChange[] {
  const characterSet = characterSetNamed(resolveUtf8(assignment.characterSet ?? 'utf8mb4', state.characterSets));
  const collation =
    assignment.scope === 'characterSet'
      ? collationNamed(connectionCollation(state.variable('collation_database', true)!, 'collation_database'))
      : assignment.collation === undefined
        ? defaultCollationOf(characterSet)
        : collationNamed(resolveUtf8(assignment.collation, state.characterSets), characterSet);
  return [
    ['character_set_client', characterSet.name],
    ['character_set_results', characterSet.name],
    ['character_set_connection', collation.characterSet.name],
    ['collation_connection', collation.name],
  ];
}
