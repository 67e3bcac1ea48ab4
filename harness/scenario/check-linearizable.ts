import type { IllegalExplanation } from '#harness/checkers/linearizability/explain-illegal';
import { checkLinearizability } from '#harness/checkers/linearizability/linearizability';
import type { SequentialModel } from '#harness/checkers/linearizability/model';
import type { History } from '#harness/scenario/history';
import type { Diagnosis } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import type { CheckSubject } from '#harness/verdict/subject';
import { unknown, violation } from '#harness/verdict/verdict';

/** The checker's initial step budget, which takes about one second. */
const STEPS = 1_000_000;

/** A message, with the operations that it names as its proof and the values that it compares. */
export type Described<Input, Output> = Pick<IllegalExplanation<Input, Output>, 'message' | 'named'> &
  Pick<CheckSubject, 'comparison' | 'values' | 'difference'> &
  Pick<Diagnosis, 'unsafe'>;

/**
 * Throws a violation if the history is not linearizable. If the checker exceeds its step budget, it runs again with ten
 * times as many steps. If it exceeds that budget too, the verdict is `unknown`, which does not lower the grade.
 * @param describe returns the message of the violation; default: the checker's own message. A violation is unsafe,
 *   because a client got a wrong answer. For a model that also compares details, return `unsafe` too
 */
export function checkLinearizable<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  history: Pick<History<Input, Output>, 'operations' | 'nameOf'>,
  describe: (explanation: IllegalExplanation<Input, Output>) => string | Described<Input, Output> = ({ message }) =>
    message,
  property: Property = 'linearizability',
): void {
  for (const maxSteps of [STEPS, 10 * STEPS]) {
    const result = checkLinearizability(model, history.operations, { maxSteps });
    if (result.verdict === 'illegal') {
      const { explanation } = result;
      const text = describe(explanation);
      const described: Described<Input, Output> = typeof text === 'string' ? { ...explanation, message: text } : text;
      const { message, named, comparison, values, difference, unsafe = true } = described;
      const illegal = explanation.stuck.slice(0, 1).flatMap((operation) => history.nameOf(operation) ?? []);
      throw violation(property, message, illegal, () => ({
        requests: named.flatMap((operation) => history.nameOf(operation) ?? []),
        comparison,
        values,
        difference,
        unsafe,
      }));
    }
    if (result.verdict === 'linearizable') return;
  }
  throw unknown(
    `The linearizability checker found no answer in ${10 * STEPS} steps, because too many calls overlap.\n` +
      "The test's author can use fewer concurrent clients or calls, or give the model a `key` for independent calls.",
  );
}
