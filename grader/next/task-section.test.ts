import { findTask } from './task-section';

const PAGE = `## Task 1: the storage

Write the constructor and \`start\`.

- The constructor takes an engine.
- \`start\` must make the
  engine ready.

### Readers

\`rawScan\` will use them, and so will \`rawGet\`.

## Task 2: scans

In \`raw-api.ts\`, write \`rawScan\`.

Also write \`limitOf\`.

| function | when |
| --- | --- |
| \`inTable\` | is called last |
`;

test.each([
  ['Storage.constructor', 'Task 1: the storage', 'The constructor takes an engine.'],
  ['Storage.start', 'Task 1: the storage', 'start must make the engine ready.'],
  ['limitOf', 'Task 2: scans', 'Also write limitOf.'],
  ['inTable', 'Task 2: scans', 'In raw-api.ts, write rawScan.'],
  ['rawScan', 'Task 2: scans', 'In raw-api.ts, write rawScan.'],
])('the stub of %s is explained by "%s"', (stub, heading, quote) => {
  expect(findTask(PAGE, stub)).toMatchObject({ heading, quote, hint: undefined });
});

test('a function that only the rules of a task name has no task', () => {
  expect(findTask(PAGE, 'rawGet')).toBeUndefined();
});
