import { bytesOf } from '#kit/bytes';
import { describeEngine } from '#kit/engines/conformance';
import { SeededChoices } from '#harness/simulation/choices/seeded';
import { PLAIN_PRINTERS } from '#harness/trace/printers';
import { Trace, ofKind } from '#harness/trace/trace';

import { SimulatedDisk } from './disk';
import { DiskTiming } from './disk-timing';
import { Incarnation } from '#harness/simulation/incarnation';
import { SimulatedEngine } from './simulated-engine';
import { Simulation } from '#harness/simulation/simulation';

let seed = 0;
let simulation: Simulation;

function engineOn(disk: SimulatedDisk): SimulatedEngine {
  const incarnation = new Incarnation(simulation, { actor: 'store 1', crash: () => undefined, delayMs: () => 0 });
  return new SimulatedEngine(incarnation, disk, new DiskTiming(simulation.choices, 1, () => 1));
}

describeEngine<SimulatedEngine>('SimulatedEngine', {
  make: async () => engineOn(new SimulatedDisk(simulation.choices, 1)),
  reopen: async ({ disk }) => engineOn(disk),
  crash: async ({ disk, incarnation }) => {
    incarnation.die();
    disk.crash();
    return engineOn(disk);
  },
  openHandles: (engine) => engine.openHandles(),
  run: (body) => {
    simulation = new Simulation({
      choices: new SeededChoices(++seed),
      trace: new Trace({ keepEvents: false }),
      maxEvents: 1_000_000,
      maxMilliseconds: 1_000_000,
    });
    return simulation.run(body);
  },
});

test('an entry that iterators read again and again is described once per value', async () => {
  const printed = jest.spyOn(PLAIN_PRINTERS, 'record');
  const trace = new Trace({ keepEvents: true });
  simulation = new Simulation({ choices: new SeededChoices(1), trace, maxEvents: 100, maxMilliseconds: 1_000 });
  await simulation.run(async () => {
    const engine = engineOn(new SimulatedDisk(simulation.choices, 1));
    await engine.open();
    for (const value of ['1', '2']) {
      await engine.write([{ type: 'put', cf: 'lock', key: bytesOf('k'), value: bytesOf(value) }], { sync: true });
      printed.mockClear();
      for (let i = 0; i < 2; i++) await engine.snapshot().iterator('lock').next();
      expect(printed).toHaveBeenCalledTimes(1);
    }
  });
  printed.mockRestore();
  const records = ofKind(trace.events(), 'next').map(({ data }) => data.record);
  expect(records).toEqual(['lock/"k"="1"', 'lock/"k"="1"', 'lock/"k"="2"', 'lock/"k"="2"']);
});
