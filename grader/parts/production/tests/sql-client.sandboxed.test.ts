import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScriptResult } from '#harness/scenario/sql/sql-server';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { outcomeUnknown } from '#sql/session/error-for-client';

import { SimulatedSqlClient } from './sql-client';

jest.mock('#sql/session/error-for-client', () => ({ outcomeUnknown: () => ({ code: 1105, message: 'other words' }) }));

function commitWith(error: ScriptResult['error']): Promise<unknown> {
  const client = {
    ask: () => Promise.resolve({ kind: 'answered', response: { results: [], error } }),
    operation: (_: string, run: () => Promise<unknown>) => run(),
  };
  const draws = { oneOf: () => ({}), below: () => 0, oneIn: () => false };
  return new SimulatedSqlClient(client as unknown as SimulatedClient, []).run(draws as unknown as Draws, ['COMMIT']);
}

test('a commit with an unknown outcome is recognized however its error is worded', async () => {
  expect(await commitWith(outcomeUnknown())).toEqual({ kind: 'unknown' });
  await expect(commitWith({ code: 1105, message: 'Internal error' })).rejects.toThrow('expected a result');
});
