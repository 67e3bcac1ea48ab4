import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { PROJECT_ROOT } from '#grader/root';

/** The test and seed that killed a mutant before. */
export interface KnownKill {
  readonly test: string;
  /** The seed that killed the mutant; `null` for a test on real sockets. */
  readonly seed: number | null;
}

/** Keyed by the mutant's id, `lab1/delete-does-nothing`. */
export type KnownKills = Readonly<Record<string, KnownKill>>;

/** This file is committed, so that `--quick` can replay only the test and seed that killed each mutant. */
const FILE = join(PROJECT_ROOT, 'grader', 'zoo', 'caught.json');

export function readKnownKills(): KnownKills {
  return JSON.parse(decodeText(readFileSync(FILE))) as KnownKills;
}

/** @param order the mutant ids to write, in this order */
export function writeKnownKills(kills: KnownKills, order: readonly string[]): void {
  const known = order.filter((id) => kills[id] !== undefined);
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(known.map((id) => [id, kills[id]])), null, 2)}\n`);
}
