import type { SqlError } from '#kit/sql/errors';
import type { ResultColumn } from '#sql/planner/planner';
import type { Session, StatementResult } from '#sql/session/session';
import type { WriteResult } from '#sql/statements/statement-context';

import { CAPABILITY, STATUS } from './capabilities';
import type { Packets } from './packets';
import { Payload } from './payload';
import { type WireColumn, wireColumn } from './result-columns';
import type { textRow } from './result-rows';
import { encodeLabel } from './wire-text';

const UNKNOWN_PARAMETER: ResultColumn = { name: '?', type: { kind: 'text' } };

/** Writes the responses of one session. They are buffered: the connection flushes them after each command. */
export class Responses {
  constructor(
    private readonly packets: Packets,
    private readonly session: Session,
    private readonly capabilities: number,
  ) {}

  /** @param hasMore whether the result of another statement follows */
  async result(result: StatementResult, encode: typeof textRow, hasMore = false): Promise<void> {
    if (result.kind === 'done') return this.done(result, hasMore);
    const { rows } = result;
    try {
      // The first batch is computed before the header is sent, so that most errors come instead of a partial result.
      let batch = await rows.next();
      await this.packets.send(new Payload().length(result.columns.length).toBuffer());
      const columns = await this.columns(result.columns, hasMore);
      for (; !batch.done && !this.packets.isClosed; batch = await rows.next())
        for (const row of batch.value) await this.packets.send(encode(columns, row));
    } finally {
      await rows.return(undefined);
    }
    await this.end(hasMore);
  }

  /** Sends an OK packet. */
  done(result: WriteResult = { affectedRows: 0 }, hasMore = false): Promise<void> {
    const reportsFound = (this.capabilities & CAPABILITY.foundRows) !== 0;
    const payload = new Payload()
      .integer(0, 1)
      .length((reportsFound ? result.matchedRows : undefined) ?? result.affectedRows)
      .length(BigInt.asUintN(64, result.insertId ?? result.reportedId ?? 0n))
      .integer(this.status(hasMore), 2)
      .integer(this.warnings, 2);
    return this.packets.send((result.info === undefined ? payload : payload.text(result.info)).toBuffer());
  }

  async prepared(id: number, parameters: number, columns: readonly ResultColumn[]): Promise<void> {
    const header = new Payload().integer(0, 1).integer(id, 4).integer(columns.length, 2).integer(parameters, 2);
    await this.packets.send(header.zeros(3).toBuffer());
    if (parameters > 0) await this.columns(Array.from({ length: parameters }, () => UNKNOWN_PARAMETER));
    if (columns.length > 0) await this.columns(columns);
  }

  /** Answers `COM_FIELD_LIST`. Each definition ends with a default value, for which NULL is allowed. */
  async fields(columns: readonly ResultColumn[]): Promise<void> {
    for (const column of columns) {
      const { definition } = wireColumn(column, this.session.characterSets.results);
      await this.packets.send(Buffer.concat([definition, Buffer.of(0xfb)]));
    }
    await this.end();
  }

  /** Sends an EOF packet, which ends a list of column definitions or rows. */
  end(hasMore = false): Promise<void> {
    const payload = new Payload().integer(0xfe, 1).integer(this.warnings, 2).integer(this.status(hasMore), 2);
    return this.packets.send(payload.toBuffer());
  }

  private async columns(columns: readonly ResultColumn[], hasMore = false): Promise<readonly WireColumn[]> {
    const { results } = this.session.characterSets;
    const sent = columns.map((column) => wireColumn(column, results));
    for (const { definition } of sent) await this.packets.send(definition);
    await this.end(hasMore);
    return sent;
  }

  private get warnings(): number {
    return Math.min(0xffff, this.session.warningCount);
  }

  private status(hasMore: boolean): number {
    const { isInTransaction, isAutocommit } = this.session;
    return (
      (isInTransaction ? STATUS.inTransaction : 0) |
      (isAutocommit ? STATUS.autocommit : 0) |
      (hasMore ? STATUS.moreResults : 0)
    );
  }
}

/** @param results the character set of the connection's results */
export function errorPacket({ code, sqlState, message }: SqlError, results: string | undefined): Buffer {
  return new Payload()
    .integer(0xff, 1)
    .integer(code, 2)
    .bytes(encodeLabel(`#${sqlState}${message}`, results))
    .toBuffer();
}
