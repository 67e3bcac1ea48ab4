/** Goal: the error of a job is reported once. Method: a node on which every job fails. */
import type { SchemaJob } from '#kit/sql/schema';

import type { SchemaNode } from './schema-node';
import { SchemaUpkeep } from './schema-upkeep';

const JOB: SchemaJob = { kind: 'deleteTable', owner: 'a', tableId: 1 };

const FAILING_NODE = {
  runtime: { now: () => 0 },
  times: { changeMs: 1 },
  get current(): never {
    throw new Error('failed');
  },
} as unknown as SchemaNode;

test('the error of a job is logged only if no statement has started the job', async () => {
  const logged: string[] = [];
  const upkeep = new SchemaUpkeep(FAILING_NODE, (message) => logged.push(message));
  const statement = upkeep.run(JOB);
  upkeep.runInBackground(JOB);
  await expect(statement).rejects.toThrow('failed');
  expect(logged).toEqual([]);

  upkeep.runInBackground(JOB);
  await expect(upkeep.run(JOB)).rejects.toThrow('failed');
  expect(logged).toEqual(['sql: failed']);
});
