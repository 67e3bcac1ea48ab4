/**
 * Collects the records of all properties. A record is in the first lab that explains the property, and holds for every
 * lab that checks it. A worker does not load this file, because it only reports the name of a property.
 */
import { LAB1 } from '#grader/suites/lab1-properties';
import { LAB2 } from '#grader/suites/lab2-properties';
import { LAB3 } from '#grader/suites/lab3-properties';
import { LAB4 } from '#grader/suites/lab4-properties';
import { LAB5 } from '#grader/suites/lab5-properties';
import { LAB6 } from '#grader/suites/lab6-properties';
import { LAB7 } from '#grader/suites/lab7-properties';
import { PRODUCTION } from '#grader/suites/production-properties';

import { type Anchor, type PropertyRecord, type PropertyRecords, explainedAt } from './property-record';

const OF_LABS = [LAB1, LAB2, LAB3, LAB4, LAB5, LAB6, LAB7, PRODUCTION] as const;

type KeysOfEach<Records> = Records extends unknown ? keyof Records : never;

// This lets checks name these properties and no others, although the harness does not import the grader.
declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<KeysOfEach<(typeof OF_LABS)[number]>, true> {}
}

/** Failures that no check reports, such as kinds of crashes. They have a name in place of a property. */
const OF_ANY_TEST: PropertyRecords = {
  assertion: explainedAt({
    lab2b: 'lab2b#how-to-read-a-failure',
    lab2c: 'lab2b#how-to-read-a-failure',
    lab3b: 'lab3b#linearizability',
    lab3c: 'lab3c#convergence',
  }),
  coverage: { anchor: {}, levelInSimulation: 'liveness' },
  'cpu time': explainedAt('debugging#code-that-does-not-end'),
  determinism: explainedAt('lab1#restrictions-of-the-simulation'),
  'does not load': { anchor: {}, level: 'refused to load' },
  'forbidden call': explainedAt('javascript#calls-that-the-simulation-refuses', { level: 'refused to load' }),
  memory: explainedAt('debugging#code-that-does-not-end'),
  'not implemented': { anchor: {}, level: 'not implemented' },
  spinning: explainedAt('debugging#code-that-does-not-end'),
};

export const PROPERTIES = [...OF_LABS, OF_ANY_TEST].flatMap((records) => Object.entries<PropertyRecord>(records));

const RECORDS = new Map(PROPERTIES);

/** An instructor's test may check a property of any name. If TypeKV has no such property, its record is empty. */
export function recordOf(property: string): PropertyRecord {
  return RECORDS.get(property) ?? { anchor: {} };
}

/** @returns `undefined` if no heading explains the property to a reader of `page` */
export function anchorOf(property: string, page: string): Anchor | undefined {
  const { anchor } = recordOf(property);
  return typeof anchor === 'string' ? anchor : anchor[page];
}
