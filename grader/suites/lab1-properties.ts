import { type PropertyRecords, explainedAt, inLab2a } from '#grader/catalogue/property-record';

export const LEAK =
  'An open reader or iterator pins old data in the engine, so each such request leaks memory and disk space.';

export const LAB1 = {
  answers: explainedAt('lab1#requests', {
    harm: 'A client acts on the answer, so it must describe what the store has really done.',
  }),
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
      safety: 'always',
      harm: 'A client reads a value that was already overwritten, or an acknowledged write is lost or repeated.',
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
    { level: 'liveness', harm: 'The faults have ended, but the system does not recover: clients wait forever.' },
  ),
  atomicity: explainedAt(
    { lab1: 'lab1#atomicity', lab2c: 'lab2c#atomicity', lab7a: 'lab7a#crashes', lab7c: 'lab7c#atomicity' },
    {
      topic: 'written',
      safety: 'always',
      harm: 'A reader or a crash finds half of a batch. Data that must change together then contradict each other.',
    },
  ),
  'binary data': explainedAt('lab1#requests', {
    harm: 'Keys and values are arbitrary bytes. If one is changed, a client reads data that nobody wrote.',
  }),
  buffers: explainedAt('lab1#buffers', {
    topic: 'read',
    concern: 'sharing',
    harm: 'The caller may reuse its buffer. If the store shares it, stored data change without any write.',
  }),
  'closed reader': explainedAt('lab1#readers', {
    topic: 'read',
    concern: 'chore',
    harm: `${LEAK} A reader that is closed too early has no consistent data.`,
  }),
  'column families': explainedAt('lab1#column-families', {
    topic: 'read',
    headline: 'Column families must be separate.',
    harm: 'Families are separate key spaces. If they mix, a write overwrites or reveals unrelated data.',
  }),
  delete: explainedAt('lab1#requests', {
    topic: 'written',
    harm: 'A client is told that a key is deleted, and later reads its old value.',
  }),
  durability: explainedAt(
    { lab1: 'lab1#durability', ...inLab2a('lab2ab#a-committed-entry-disappears'), lab7a: 'lab7a#crashes' },
    {
      topic: 'written',
      headline: 'A saved write must survive a crash.',
      safety: 'always',
      harm:
        'An answer promises that the write survives a crash. If it is given before the write is synced, a power ' +
        'failure loses data that the client believes to be safe.',
    },
  ),
  gRPC: explainedAt('lab1#grpc'),
  'last put': explainedAt('lab1#requests', {
    topic: 'written',
    headline: 'A get must return the last put.',
    harm:
      'An answer promises that the write has taken effect. Otherwise the client’s next read misses its own write, ' +
      'and it never learns of a write that fails.',
  }),
  'missing and empty': explainedAt('lab1#requests', {
    topic: 'read',
    concern: 'chore',
    harm: 'An empty value is data. A client that cannot tell it from a missing key decides wrongly.',
  }),
  'named errors': explainedAt('lab1#errors', {
    concern: 'chore',
    harm:
      'An invalid request must fail with a named error, and have no effect. A valid one must succeed. Otherwise ' +
      'bad data are stored, a valid request is refused, or a bug looks like an ordinary error.',
  }),
  'changes of a batch': explainedAt('lab1#atomicity', {
    topic: 'written',
    harm: 'A batch must have the effect of its changes in their order, or an older value wins.',
  }),
  'ordered map': explainedAt('lab1#scans', {
    topic: 'read',
    harm: 'A client gets an answer that the earlier writes do not explain.',
  }),
  scan: explainedAt('lab1#scans', {
    topic: 'read',
    harm:
      'A client pages through a range by start key and limit. If a scan returns other entries, the client misses or ' +
      'repeats keys, or gets more data than it can hold.',
  }),
  snapshot: explainedAt(
    { lab1: 'lab1#readers', lab2c: 'lab2c#installing', lab7a: 'lab7a#the-engine' },
    {
      topic: 'read',
      harm:
        'A reader must see one moment, with all writes that were acknowledged before it. Otherwise a client sees a ' +
        'state that never existed.',
    },
  ),
} satisfies PropertyRecords;
