import { breakReference } from '#grader/run/testing/broken-solution';
import type { TestResult } from '#grader/run/results';

import { FailedSeeds } from './failed-seeds';

const copy = breakReference({});
const solution = { name: copy.folder, folder: copy.folder };
afterAll(() => copy.discard());

const passed = (id: string): TestResult => ({ id }) as TestResult;
const failed = (id: string, seed: number | null): TestResult => ({ id, failure: { seed } }) as TestResult;

test('a test that failed has its seed until it passes; a grade without the test changes nothing', () => {
  new FailedSeeds(solution).save([
    failed('lab1/delete', 21),
    failed('lab1/real-grpc', null),
    passed('lab1/scan-bounds'),
  ]);
  new FailedSeeds(solution).save([passed('lab1/real-grpc')]);
  const seeds = new FailedSeeds(solution);
  expect(['lab1/delete', 'lab1/real-grpc', 'lab1/scan-bounds'].map((id) => seeds.of(id))).toEqual([
    21,
    undefined,
    undefined,
  ]);
});
