import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Load } from './load';

/** The files that record a torture run. They are stored next to the data of the stores. */
export class Evidence {
  constructor(readonly directory: string) {}

  log(line: string): void {
    appendFileSync(join(this.directory, 'torture.log'), `${line}\n`);
  }

  writeHistories({ newKeys, registers, transfers, sql }: Load): void {
    const write = (name: string, content: string): void => writeFileSync(join(this.directory, name), `${content}\n`);
    write('new-keys.txt', [...newKeys.outcomes].map(([key, outcome]) => `${key}\t${outcome}`).join('\n'));
    if (sql !== undefined) write('sql.txt', [...sql.outcomes].map(([id, outcome]) => `${id}\t${outcome}`).join('\n'));
    write('registers.txt', registers.history.print());
    write(
      'transactions.json',
      JSON.stringify(
        transfers.transactions,
        (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value),
        1,
      ),
    );
  }
}
