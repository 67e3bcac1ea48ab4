/**
 * `ALGORITHM` and `LOCK` in `ALTER TABLE`. Programs name them to get an error instead of a long wait, so a change that
 * needs more than they allow is refused, even if InnoDB could do it.
 */
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { AlterMethod } from '#sql/parser/definition-nodes';

/** The most expensive step of a change. `foreignKey` and `check` read all rows. */
export type AlterWork = 'definition' | 'index' | 'foreignKey' | 'check' | 'copy';

const REASONS: Readonly<Record<Exclude<AlterWork, 'definition'>, string>> = {
  index: 'The entries of an index must be written or deleted',
  foreignKey: 'Writes wait while the rows are checked for the foreign key',
  check: 'Writes wait while the rows are checked',
  copy: 'Writes wait while the table is copied',
};

/** @throws SqlError 1845 or 1846 if the work needs more than the statement allows */
export function checkMethod({ algorithm = 'DEFAULT', lock }: AlterMethod, work: AlterWork): void {
  if (algorithm === 'COPY' && lock === 'NONE') throw refusal('copy', 'LOCK=NONE', 'LOCK=SHARED');
  if (work === 'definition') return;
  if (work === 'index') {
    if (algorithm === 'INSTANT') throw refusal(work, 'ALGORITHM=INSTANT', 'ALGORITHM=NOCOPY');
    return;
  }
  const advice = lock === 'NONE' ? 'ALGORITHM=COPY and LOCK=SHARED' : 'ALGORITHM=COPY';
  if (algorithm !== 'DEFAULT' && algorithm !== 'COPY') throw refusal(work, `ALGORITHM=${algorithm}`, advice);
  if (lock === 'NONE') throw refusal(work, 'LOCK=NONE', 'LOCK=SHARED');
}

function refusal(work: keyof typeof REASONS, clause: string, advice: string): SqlError {
  // MariaDB gives no reason for a `CHECK`, and so has another code.
  const code = work === 'check' ? 'ER_ALTER_OPERATION_NOT_SUPPORTED' : 'ER_ALTER_OPERATION_NOT_SUPPORTED_REASON';
  return sqlError(code, `${clause} is not supported. Reason: ${REASONS[work]}. Try ${advice}`);
}
