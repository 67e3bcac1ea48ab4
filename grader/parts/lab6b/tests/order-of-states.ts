import { gradedTest } from '#grader/catalogue/define-test';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { f1 } from '#grader/parts/scenarios/references';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { IndexState } from '#kit/sql/table';
import { returns } from '#harness/trace/facts';

/** A state, and the states that may follow it. */
export type Step = readonly [from: IndexState | 'absent', ...to: (IndexState | 'absent' | undefined)[]];

export const ADDED: readonly Step[] = [
  ['absent', 'delete-only'],
  ['delete-only', 'write-only'],
  ['write-only', 'backfill'],
  ['backfill', 'public'],
  ['public', undefined],
];

export const DROPPED: readonly Step[] = [
  ['public', 'write-only'],
  ['backfill', 'write-only', 'delete-only'],
  ['write-only', 'delete-only'],
  ['delete-only', 'absent'],
];

export const orderOfStates = gradedTest('lab6b', 'order-of-states', {
  title:
    'An index that is added passes delete-only, write-only and backfill before it is public; ' +
    'one that is dropped passes write-only and delete-only',
  points: 3,
  seeds: 1,
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'states',
  async run(context) {
    const code = await loadCode(context);
    const { stateAfter, stateBefore } = code.load('#labs/lab6b/index-states');
    const notes = code.subject('states');
    const expect = (name: string, next: (from: never) => unknown, steps: readonly Step[]): void => {
      for (const [from, ...to] of steps) {
        notes.call(() => `${name}('${from}')`);
        const found = next(from as never);
        notes.result(() => returns(String(found)));
        check(
          to.some((state) => state === found),
          'states of an index',
          () => `${name}('${from}'): expected ${to.map(String).join(' or ')}, found ${String(found)}.`,
          () => ({ comparison: compareValues(to.map(String).join(' or '), String(found)) }),
        );
      }
    };
    expect('stateAfter', stateAfter, ADDED);
    expect('stateBefore', stateBefore, DROPPED);
  },
});
