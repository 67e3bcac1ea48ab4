import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';
import { inLab2a } from '#grader/parts/common/anchors';

export const properties = {
  answers: explainedAt('lab1#requests'),
  linearizability: explainedAt(
    {
      lab1: 'lab1#linearizability',
      lab2b: 'lab2b#linearizability',
      lab2c: 'lab2c#linearizability',
      lab3b: 'lab3b#linearizability',
      lab4b: 'lab4b#latches',
      lab5b: 'lab5b#linearizability',
      lab5d: 'lab5d#linearizability',
    },
    {
      headline: 'All answers must fit one order of the requests.',
      levelInSimulation: 'linearizability',
    },
  ),
  liveness: explainedAt(
    {
      lab1: 'debugging#code-that-does-not-end',
      lab2ab: 'lab2ab#pipelining',
      lab2ac: 'lab2ab#pipelining',
      lab2b: 'lab2b#liveness',
      lab2c: 'lab2c#catching-up',
      lab3a: 'lab3a#simulation',
      lab3b: 'lab3b#liveness',
      lab5a: 'lab5a#simulation',
      lab5b: 'lab5b#simulation',
      lab5c: 'lab5c#simulation',
      lab5d: 'lab5d#progress',
    },
    { level: 'liveness' },
  ),
  atomicity: explainedAt(
    { lab1: 'lab1#atomicity', lab2c: 'lab2c#atomicity', lab7a: 'lab7a#crashes', lab7c: 'lab7c#atomicity' },
    { topic: 'written' },
  ),
  'binary data': explainedAt('lab1#requests'),
  buffers: explainedAt('lab1#buffers', { topic: 'read', concern: 'sharing' }),
  'closed reader': explainedAt('lab1#readers', { topic: 'read', concern: 'chore' }),
  'column families': explainedAt('lab1#column-families', {
    topic: 'read',
    headline: 'Column families must be separate.',
  }),
  delete: explainedAt('lab1#requests', { topic: 'written' }),
  durability: explainedAt(
    { lab1: 'lab1#durability', ...inLab2a('lab2ab#commit'), lab7a: 'lab7a#crashes' },
    { topic: 'written', headline: 'A saved write must survive a crash.' },
  ),
  gRPC: explainedAt('lab1#grpc'),
  'last put': explainedAt('lab1#requests', {
    topic: 'written',
    headline: 'A get must return the last put of its key, or no value if there is none.',
  }),
  'missing and empty': explainedAt('lab1#requests', { topic: 'read', concern: 'chore' }),
  'named errors': explainedAt('lab1#errors', { concern: 'chore' }),
  'changes of a batch': explainedAt('lab1#atomicity', { topic: 'written' }),
  'ordered map': explainedAt('lab1#scans', { topic: 'read' }),
  scan: explainedAt('lab1#scans', { topic: 'read' }),
  snapshot: explainedAt(
    { lab1: 'lab1#readers', lab2c: 'lab2c#installing', lab7a: 'lab7a#the-engine' },
    { topic: 'read' },
  ),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
