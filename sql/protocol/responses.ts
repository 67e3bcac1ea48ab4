import type { SqlError } from '#kit/sql/errors';
import type { ResultColumn } from '#sql/planner/planner';
import type { SqlSession, StatementResult } from '#sql/session/session';
import type { WriteResult } from '#sql/statements/statement-context';

import { CAPABILITY, STATUS } from './capabilities';
import type { Packets } from './packets';
import { Payload } from './payload';
import { type WireColumn, wireColumn } from './result-columns';
import type { textRow } from './result-rows';
import { SessionTracker } from './session-tracker';
import { encodeLabel } from './wire-text';

const UNKNOWN_PARAMETER: ResultColumn = { name: '?', type: { kind: 'text' } };

interface DescribedColumns {
  /** The character set of the results. */
  readonly results: string | undefined;
  readonly sent: readonly WireColumn[];
}

/** Writes the responses of one session. They are buffered: the connection flushes them after each command. */
export class Responses {
  /** A cached plan has the same array of columns in each execution. */
  private readonly described = new WeakMap<readonly ResultColumn[], DescribedColumns>();
  private readonly tracker: SessionTracker | undefined;

  constructor(
    private readonly packets: Packets,
    private readonly session: SqlSession,
    private readonly capabilities: number,
  ) {
    this.tracker = (capabilities & CAPABILITY.sessionTrack) === 0 ? undefined : new SessionTracker(session);
  }

  /** @param hasMore whether the result of another statement follows */
  async result(result: StatementResult, encode: typeof textRow, hasMore = false): Promise<void> {
    if (result.kind === 'done') return this.done(result, hasMore);
    const { packets } = this;
    const { rows } = result;
    try {
      // The first batch is computed before the header is sent, so that most errors come instead of a partial result.
      let batch = await rows.next();
      packets.compose((payload) => payload.length(result.columns.length));
      const columns = this.columns(result.columns, hasMore);
      for (; !batch.done && !packets.isClosed; batch = await rows.next())
        for (const row of batch.value) {
          packets.compose((payload) => encode(payload, columns, row));
          if (packets.isFull) await packets.flushPart();
        }
    } finally {
      await rows.return(undefined);
    }
    this.end(hasMore);
  }

  /** Sends an OK packet. */
  done(result: WriteResult = { affectedRows: 0 }, hasMore = false): void {
    const reportsFound = (this.capabilities & CAPABILITY.foundRows) !== 0;
    const changes = this.tracker?.takeChanges();
    this.packets.compose((payload) => {
      payload
        .integer(0, 1)
        .length((reportsFound ? result.matchedRows : undefined) ?? result.affectedRows)
        .length(BigInt.asUintN(64, result.insertId ?? result.reportedId ?? 0n))
        .integer(this.status(hasMore) | (changes === undefined ? 0 : STATUS.sessionChanged), 2)
        .integer(this.warnings, 2);
      // MySQL and MariaDB send the length of the text to every client, and their own clients need it.
      if (result.info !== undefined || changes !== undefined) payload.text(result.info ?? '');
      if (changes !== undefined) payload.text(changes);
    });
  }

  prepared(id: number, parameters: number, columns: readonly ResultColumn[]): void {
    this.packets.compose((payload) =>
      payload.integer(0, 1).integer(id, 4).integer(columns.length, 2).integer(parameters, 2).zeros(3),
    );
    if (parameters > 0) {
      const { definition } = wireColumn(UNKNOWN_PARAMETER, this.session.characterSets.results);
      for (let i = 0; i < parameters; i++) this.packets.send(definition);
      this.end();
    }
    if (columns.length > 0) this.columns(columns);
  }

  /** Answers `COM_FIELD_LIST`. Each definition ends with a default value, for which NULL is allowed. */
  fields(columns: readonly ResultColumn[]): void {
    for (const column of columns) {
      const { definition } = wireColumn(column, this.session.characterSets.results);
      this.packets.compose((payload) => payload.bytes(definition).integer(0xfb, 1));
    }
    this.end();
  }

  /** Sends an EOF packet, which ends a list of column definitions or rows. */
  end(hasMore = false): void {
    this.packets.compose((payload) =>
      payload.integer(0xfe, 1).integer(this.warnings, 2).integer(this.status(hasMore), 2),
    );
  }

  private columns(columns: readonly ResultColumn[], hasMore = false): readonly WireColumn[] {
    const { results } = this.session.characterSets;
    let known = this.described.get(columns);
    if (known === undefined || known.results !== results)
      this.described.set(columns, (known = { results, sent: columns.map((column) => wireColumn(column, results)) }));
    for (const { definition } of known.sent) this.packets.send(definition);
    this.end(hasMore);
    return known.sent;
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
