import type { SqlSession } from '#sql/session/session';

import { Payload } from './payload';
import { encodeLabel } from './wire-text';

/** The kinds of the changes in an OK packet. */
const CHANGE = { variable: 0, database: 1 } as const;

/**
 * Tells a client with the capability `sessionTrack` of the changes of its session. Such a driver does not ask for the
 * current database or the isolation level, but relies on these reports.
 */
export class SessionTracker {
  private database: string;
  private variables: SqlSession['trackedVariables'];

  constructor(private readonly session: SqlSession) {
    this.database = session.database;
    this.variables = session.trackedVariables;
  }

  /** @returns the changes since the last call, as an OK packet has them; `undefined` if there are none */
  takeChanges(): Uint8Array | undefined {
    const { database, trackedVariables: variables, tracksDatabase, characterSets } = this.session;
    if (database === this.database && variables === this.variables) return undefined;
    const changes = new Payload();
    const add = (kind: number, ...texts: readonly string[]): void => {
      const change = new Payload();
      for (const text of texts) change.text(encodeLabel(text, characterSets.results));
      changes.integer(kind, 1).text(change.toBuffer());
    };
    for (const [name, value] of variables) if (value !== this.variables.get(name)) add(CHANGE.variable, name, value);
    if (tracksDatabase && database !== this.database) add(CHANGE.database, database);
    this.database = database;
    this.variables = variables;
    return changes.size === 0 ? undefined : changes.toBuffer();
  }
}
