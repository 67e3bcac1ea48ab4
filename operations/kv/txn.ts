import { RequestRefused } from '#cluster/client/request-refused';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { Transaction } from '#server/connect/data';
import { UsageError } from '#grader/usage-error';
import { TypeKVError } from '#kit/errors';

import { type Statement, type StatementOptions, parseStatement } from './statement';

/** The last line may say how the transaction ends. Default: `commit`. */
const ENDS = ['commit', 'rollback'];

/**
 * Runs operations in one transaction. The operations do not depend on what was read, so they are retried after a
 * conflict. A retry can change the output, so the output is returned only at the end.
 *
 * @param lines one operation each; empty lines and lines that begin with `#` are skipped
 * @throws UsageError before anything is done, NotCommitted, OutcomeUnknown
 */
export async function runLines(
  client: TransactionClient,
  lines: readonly string[],
  { timeoutMs, ...options }: StatementOptions & { readonly timeoutMs: number },
): Promise<string> {
  const useful = lines.map((line) => line.trim()).filter((line) => line !== '' && !line.startsWith('#'));
  const end = ENDS.includes(useful.at(-1) ?? '') ? useful.pop() : 'commit';
  if (useful.some((line) => ENDS.includes(line)))
    throw new UsageError('commit or rollback must be the last operation.');
  if (useful.length === 0)
    throw new UsageError('The transaction has no operations. Example: npx typekv kv txn "put a 1" "put b 2"');
  const statements = useful.map((line) => parseStatement(line, options));
  return client.run(async (inner) => {
    const transaction = new Transaction(inner);
    const outputs: string[] = [];
    for (const statement of statements) outputs.push(await statement.run(transaction).catch(refuseTooLarge));
    if (end === 'rollback') transaction.rollback();
    return outputs.join('') + endOf(end!, statements);
  }, timeoutMs);
}

/** The client checks the sizes of keys, values and transactions itself, so no store refuses them. */
function refuseTooLarge(error: unknown): never {
  const isTooLarge = error instanceof TypeKVError && ['KeyTooLarge', 'InvalidArgument'].includes(error.code);
  throw isTooLarge ? new RequestRefused(error.message) : error;
}

function endOf(end: string, statements: readonly Statement[]): string {
  if (end === 'rollback') return 'Rolled back\n';
  return statements.some(({ isWrite }) => isWrite) ? 'OK\n' : '';
}
