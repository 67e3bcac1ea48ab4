import { System } from '#server/system/system';
import { macos, NO_CALLS, WINDOWS } from '#server/system/testing/fake-systems';
import { UsageError } from '#grader/usage-error';

import { FAULT_KINDS } from './fault-plan';
import { possibleFaults } from './possible-faults';

test.each<[string, System, string[]]>([
  ['Linux', new System('linux', { ...NO_CALLS, run: () => '' }), []],
  ['Linux without prlimit', new System('linux', NO_CALLS), ['disk: prlimit is not installed']],
  ['macOS', macos(() => ''), ['disk: macOS has no prlimit']],
  [
    'Windows',
    WINDOWS,
    [
      'pause: Windows has no signal that pauses a process',
      'disk: Windows has no prlimit',
      'split: Windows has no signal that pauses a process',
    ],
  ],
])('on %s, each kind of fault is injected, or left out by name', (_, system, leftOut) => {
  const kinds = FAULT_KINDS.filter((kind) => !leftOut.some((line) => line.startsWith(`${kind}:`)));
  expect(possibleFaults(FAULT_KINDS, system)).toEqual({ kinds, leftOut });
});

test('a run without any possible fault is refused', () => {
  expect(() => possibleFaults(['pause'], WINDOWS)).toThrow(UsageError);
});
