import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { hostTurn } from '#harness/simulation/yield';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { Unavailable } from '#kit/unavailable';
import type { RegionHeartbeatRequest } from '#kit/wire/scheduler';

import { SchedulerCallClient } from './scheduler-call-client';

test('32 region heartbeats are in flight; when they fail, each waiting region sends only its latest one', async () => {
  const sent: string[] = [];
  let fail!: (error: Error) => void;
  const failure = new Promise<never>((_, reject) => (fail = reject));
  const regionHeartbeat = ({ region, term }: RegionHeartbeatRequest) => {
    sent.push(`region ${region!.id}, term ${term}`);
    return failure;
  };
  const client = new SchedulerCallClient(1, { regionHeartbeat } as unknown as SchedulerCalls);
  const ids = Array.from({ length: 100 }, (_, i) => i + 1);
  for (const term of [1, 2, 3]) for (const id of ids) client.sendRegionHeartbeat(sampleInfo({ id, term }));
  await hostTurn();
  expect(sent.splice(0)).toEqual(ids.slice(0, 32).map((id) => `region ${id}, term 1`));
  fail(new Unavailable('there is no scheduler'));
  await hostTurn();
  expect(sent).toEqual([...ids.slice(32), ...ids.slice(0, 32)].map((id) => `region ${id}, term 3`));
});

test('while the scheduler answers, the heartbeats in flight double with each round trip', async () => {
  const answers: ((response: object) => void)[] = [];
  const regionHeartbeat = () => new Promise((resolve) => answers.push(resolve));
  const client = new SchedulerCallClient(1, { regionHeartbeat } as unknown as SchedulerCalls);
  for (let id = 1; id <= 300; id++) client.sendRegionHeartbeat(sampleInfo({ id }));
  const inFlight: number[] = [];
  while (answers.length > 0) {
    inFlight.push(answers.length);
    for (const answer of answers.splice(0)) answer({});
    await hostTurn();
  }
  expect(inFlight).toEqual([32, 64, 128, 76]);
});
