import { print } from '#cli/print';
import { RequestRefused } from '#cluster/client/request-refused';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { NotCommitted } from '#cluster/client/transactions/transaction-errors';
import { keepOutputPrivate, printData } from '#operations/data-output';
import { Transaction } from '#server/connect/data';
import { UsageError } from '#grader/usage-error';
import { TypeKVError } from '#kit/errors';

import { announced } from './raw-operations';
import { type StatementOptions, parseStatement } from './statement';

/** The last line may say how the transaction ends. Default: `commit`. */
const ENDS = ['commit', 'rollback'];

/** A transaction holds back this much of its output, so that it can still be retried. */
export const HELD_CHARACTERS_MAX = 4 * 1024 * 1024;

/**
 * Runs operations in one transaction, and prints their output. The operations do not depend on what was read, so they
 * are retried after a conflict. A retry can change the output, so the output is held back until the end. A longer
 * output than `HELD_CHARACTERS_MAX` is printed while it is read, and then there is no retry.
 *
 * @param lines one operation each; empty lines and lines that begin with `#` are skipped
 * @throws UsageError before anything is done, NotCommitted, OutcomeUnknown, OutputLost
 */
export async function runLines(
  client: TransactionClient,
  lines: readonly string[],
  { timeoutMs, ...options }: StatementOptions & { readonly timeoutMs: number },
): Promise<void> {
  const useful = lines.map((line) => line.trim()).filter((line) => line !== '' && !line.startsWith('#'));
  const end = ENDS.includes(useful.at(-1) ?? '') ? useful.pop() : 'commit';
  if (useful.some((line) => ENDS.includes(line)))
    throw new UsageError('commit or rollback must be the last operation.');
  if (useful.length === 0)
    throw new UsageError('The transaction has no operations. Example: npx typekv kv txn "put a 1" "put b 2"');
  const statements = useful.map((line) => parseStatement(line, options));
  if (statements.some(({ isWrite }) => !isWrite)) keepOutputPrivate();
  let hasPrinted = false;
  const attempt = async (transaction: Transaction): Promise<string> => {
    if (hasPrinted)
      throw new NotCommitted('the transaction met a conflict or a silent store, and its output had already begun');
    let held = '';
    for (const statement of statements)
      for await (const chunk of statement.run(transaction)) {
        held += chunk;
        hasPrinted ||= held.length > HELD_CHARACTERS_MAX;
        if (!hasPrinted) continue;
        await printData(held);
        held = '';
      }
    if (end === 'rollback') transaction.rollback();
    return held;
  };
  const running = client.run((inner) => attempt(new Transaction(inner)).catch(refuseTooLarge), timeoutMs);
  await printData(await announced(running, 'the transaction to end'));
  if (end === 'rollback') print('Rolled back');
  else if (statements.some(({ isWrite }) => isWrite)) print('OK');
}

/** The client checks the sizes of keys, values and transactions itself, so no store refuses them. */
function refuseTooLarge(error: unknown): never {
  const isTooLarge = error instanceof TypeKVError && ['KeyTooLarge', 'InvalidArgument'].includes(error.code);
  throw isTooLarge ? new RequestRefused(error.message) : error;
}
