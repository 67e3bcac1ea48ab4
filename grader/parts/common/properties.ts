import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

/** Failures that no check reports, such as kinds of crashes. They have a name in place of a property. */
export const properties: PropertyRecords = {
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
