import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';

import { ByteNotation } from '#operations/byte-notation';
import { clientHint, isSilence } from '#operations/cluster/code-hints';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { keepOutputPrivate, printData } from '#operations/data-output';
import { OutputLost, outputWritten } from '#server/store-process/process-output';
import { PRIVATE_FILE_MODE, restrictToOwner } from '#server/system/private-files';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { NoTransactions } from '#cluster/client/transactions/transaction-errors';
import { type Data, Transaction } from '#server/connect/data';
import { Database } from '#server/connect/database';
import type { ClusterClient } from '#server/connect/cluster-client';

import { DATA_OPERATIONS } from './data-operations';
import { LineReader } from './line-reader';
import { eachAnnounced } from './raw-operations';
import { type StatementOptions, parseStatement, statementUsage } from './statement';
import { decodeStream } from './text-lines';

export interface ShellOptions extends StatementOptions {
  /** The directory of the history file. */
  readonly directory: string;
  readonly address?: string | undefined;
  readonly timeoutMs: number;
}

const HELP = `${Object.entries(DATA_OPERATIONS)
  .map(([name, operation]) => `  ${statementUsage(name, operation)}`)
  .join('\n')}
  begin               the following operations are one transaction
  commit, rollback    end it
  raw <operation>     data outside of transactions, as in npx typekv kv get
  help, exit`;

const NAMES = [...Object.keys(DATA_OPERATIONS), 'begin', 'commit', 'rollback', 'raw', 'help', 'exit'];

/** Reads operations from a terminal, or from a pipe, and runs each as soon as its line is complete. */
export class Shell {
  private readonly database: Database;
  private readonly transactions: TransactionClient | undefined;
  private open: ClientTransaction | undefined;
  private hasFailed = false;

  constructor(
    cluster: ClusterClient,
    private readonly options: ShellOptions,
  ) {
    this.database = new Database(cluster, options.timeoutMs);
    this.transactions =
      cluster.scheduler && cluster.transactions({ timeoutMs: options.timeoutMs, lockWaitMs: options.timeoutMs });
  }

  /** Runs until the end of the input. Returns `failed` if the input is a pipe and an operation has failed. */
  async run(): Promise<ExitCode> {
    keepOutputPrivate();
    const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
    const reader = new LineReader({
      input: isTerminal ? process.stdin : Readable.from(decodeStream(process.stdin)),
      terminal: isTerminal ? process.stdout : undefined,
      history: this.readHistory(),
      historyChanged: (history) => this.writeHistory(history),
      prompt: () => (this.open === undefined ? 'typekv> ' : 'typekv (transaction)> '),
      complete: (line) => this.complete(line),
      run: (line) => this.runLine(line.trim(), isTerminal),
    });
    if (isTerminal)
      print(
        `${this.transactions === undefined ? `${noTransactions()}\n` : ''}Type help for the operations, and exit ` +
          'or Ctrl-D to end.',
      );
    try {
      if (await reader.run()) printError('Interrupted: a write that had begun may take effect.');
    } finally {
      if (this.open !== undefined) printError('The transaction was not committed: nothing of it was written.');
      this.open?.rollback();
    }
    return this.hasFailed && !isTerminal ? EXIT.failed : EXIT.pass;
  }

  /**
   * Runs a line. A long output is printed meanwhile, so that it needs little memory, and Ctrl-C can interrupt it.
   * @returns a function that prints the rest
   * @throws OutputLost, which ends the shell
   */
  private async runLine(line: string, isTerminal: boolean): Promise<() => Promise<void>> {
    let rest = '';
    let failure: Error | undefined;
    try {
      for await (const chunk of isTerminal ? eachAnnounced(this.answer(line)) : this.answer(line)) {
        await printData(rest);
        rest = chunk;
      }
    } catch (error) {
      if (error instanceof OutputLost) throw error;
      failure = error as Error;
    }
    return async () => {
      await printData(rest);
      if (failure === undefined) return;
      this.hasFailed = true;
      printError([failure.message, ...(isSilence(failure) ? clientHint(this.options) : [])].join('\n'));
      await outputWritten();
    };
  }

  private async *answer(line: string): AsyncGenerator<string> {
    if (line === '' || line.startsWith('#')) return;
    if (line === 'help') return yield `${HELP}\n`;
    if (line === 'begin') return this.begin();
    if (line === 'commit' || line === 'rollback') return yield await this.end(line);
    const isRaw = /^raw\s/.test(line);
    const statement = parseStatement(isRaw ? line.slice(4) : line, this.options);
    yield* statement.run(isRaw ? this.database.raw : this.data);
    if (statement.isWrite && (isRaw || this.open === undefined)) yield 'OK\n';
  }

  private get data(): Data {
    if (this.open !== undefined) return new Transaction(this.open);
    return this.transactions === undefined ? this.database.raw : this.database;
  }

  private async begin(): Promise<void> {
    if (this.transactions === undefined) throw new NoTransactions();
    if (this.open !== undefined) throw new Error('A transaction is open. End it with commit or rollback.');
    this.open = await this.transactions.begin();
  }

  /** Commits or rolls back. A conflict is not retried, because the writes may depend on what the user has read. */
  private async end(how: 'commit' | 'rollback'): Promise<string> {
    const { open } = this;
    if (open === undefined) throw new Error('No transaction is open. Begin one with begin.');
    this.open = undefined;
    if (how === 'rollback') open.rollback();
    if (how === 'rollback') return 'Rolled back\n';
    const outcome = await open.commit();
    if (outcome.kind === 'committed') return 'OK\n';
    if (outcome.kind === 'unknown')
      throw new Error('The commit has no answer: it may have taken effect. Read the data before you try again.');
    throw new Error(`Not committed, and nothing was written: ${outcome.reason}. Begin again.`);
  }

  /** Tab completion for the name of an operation, or for a key. */
  private async complete(line: string): Promise<[string[], string]> {
    const word = line.split(/\s/).at(-1)!;
    const isRaw = /^raw\s/.test(line);
    const names = isRaw ? Object.keys(DATA_OPERATIONS) : NAMES;
    if (word === line.replace(/^raw\s+/, ''))
      return [names.filter((name) => name.startsWith(word)).map((name) => `${name} `), word];
    const keys: string[] = [];
    const notation = new ByteNotation(this.options.hex === true);
    const data = isRaw ? this.database.raw : this.data;
    try {
      for await (const { key } of data.scan({ prefix: notation.parse(word), limit: 20 }))
        keys.push(notation.showInRow(key));
    } catch {
      // If the cluster does not answer, or the word is not hexadecimal as `--hex` requires, offer no completions.
    }
    return [keys.filter((key) => key.startsWith(word) && !/\s/.test(key)), word];
  }

  private get historyFile(): string {
    return join(this.options.directory, 'kv-history');
  }

  private readHistory(): string[] {
    try {
      return readFileSync(this.historyFile, 'utf8')
        .split('\n')
        .filter((line) => line !== '');
    } catch {
      return [];
    }
  }

  private writeHistory(history: readonly string[]): void {
    try {
      if (restrictToOwner(this.historyFile))
        writeFileSync(this.historyFile, `${history.join('\n')}\n`, { mode: PRIVATE_FILE_MODE });
    } catch {
      // Ignore the error, for example of a read-only directory: the shell also works without a history.
    }
  }
}

function noTransactions(): string {
  return 'This cluster has no transactions, because it has no scheduler (lab3). Each operation is for itself.';
}
