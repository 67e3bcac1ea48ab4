import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';

import type { LeaderModel } from './replication-model';

/** How many recent inputs a failure message lists. */
const SHOWN = 6;

/** The checks of a run with one leader and random inputs. Their messages list the last inputs. */
export class ReplicationChecks {
  protected readonly inputs: string[] = [];

  constructor(protected readonly leader: LeaderModel) {}

  protected check(isRight: boolean, property: Property, expected: () => string, found: string): void {
    check(
      isRight,
      property,
      () => {
        const recent = this.inputs.slice(-SHOWN).map((input) => `  ${input}`);
        return (
          `Node ${this.leader.id} leads ${quantity(this.leader.members.length, 'node')}. Expected ${expected()}, ` +
          `found ${found || 'none'}. The last inputs:\n${recent.join('\n')}`
        );
      },
      () => ({ actors: [`node ${this.leader.id}`] }),
    );
  }

  /** @param describe turns the printed expected value into the words after "Expected" */
  protected checkSame<Value>(
    found: Value,
    expected: Value,
    property: Property,
    print: (value: Value) => string,
    describe: (expected: string) => string,
  ): void {
    if (equalValues(found, expected)) return;
    const [wanted, yours] = printBoth(expected, found, print);
    this.check(false, property, () => describe(wanted), yours);
  }
}
