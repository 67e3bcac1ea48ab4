import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'back and forth': explainedAt('lab3c#tolerance'),
  convergence: explainedAt('lab3c#convergence'),
  'deposed leaders': explainedAt('lab3c#deposed-leaders'),
  'peers that move': explainedAt('lab3c#peers-that-move'),
  'region heartbeats': explainedAt('lab3c#accepted-heartbeats'),
  replicas: explainedAt('lab3c#peers-that-move'),
  'source and target': explainedAt('lab3c#source-and-target'),
  'stale heartbeats': explainedAt('lab3c#stale-heartbeats'),
  'store counters': explainedAt('lab3c#store-counters'),
  tolerance: explainedAt('lab3c#tolerance'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
