/** An example of a test that you write yourself: three of your stores in a simulation, with 20 seeds. */
import { NO_ANSWER, check, test } from 'typekv/lab';

test('A leader that is cut off loses its write', async (world) => {
  const [first, second] = world.stores(3);
  const client = world.client();
  await world.elect(first);
  // The client can still reach store 1, but the other stores cannot.
  world.partition([first, client]);
  const answer = await client.call(first, 'put', { key: 'city', value: 'Oslo' });
  check('Partitioned leaders', { what: 'the answer to the put', expected: NO_ANSWER, found: answer, at: first });
  await world.elect(second);
  await world.heal();
  const get = () => client.call(second, 'get', { key: 'city' });
  await world.eventually('Linearizability', { what: 'the city', expected: null, found: get, withinMs: 2000 });
});
