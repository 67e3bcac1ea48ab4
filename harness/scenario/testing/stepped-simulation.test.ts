import { check } from '#harness/scenario/check';

import { SteppedSimulation } from './stepped-simulation';

test('virtual time passes only during a step', async () => {
  const stepped = await SteppedSimulation.start();
  const { simulation } = stepped.context;
  const late = simulation.sleep(20);
  await stepped.run(simulation.sleep(5));
  await new Promise((resolve) => setImmediate(resolve));
  expect(simulation.now).toBe(5_000);
  await stepped.run(late);
  expect(simulation.now).toBe(20_000);
});

test('a violated invariant fails the step in which it is violated', async () => {
  const stepped = await SteppedSimulation.start();
  const { simulation } = stepped.context;
  simulation.invariant(() => check(simulation.now < 10_000, 'liveness', () => 'too late'));
  await stepped.run(simulation.sleep(5));
  await expect(stepped.run(simulation.sleep(10).then(() => simulation.sleep(1)))).rejects.toThrow('too late');
  await expect(stepped.stop()).rejects.toThrow('too late');
});
