/** Explains an illegal result for any model, by checking variations of the history. It needs no facts of the model. */
import { prefixUpTo } from './explain-illegal';
import type { Operation } from './history';
import { ILLEGAL, type SequentialModel } from './model';
import { PartitionCheck } from './partition-check';

/** The step budget of each variation. */
const STEPS = 100_000;

export interface Contradiction<Input, Output> {
  /** The outputs with which the operation would be legal. At most `outputsMax`. */
  readonly allowed: readonly Output[];
  /**
   * The operation that rules the output out: had the illegal one been invoked before its return, it would be legal.
   * `undefined` if no earlier invocation helps.
   */
  readonly ruledOutBy: Operation<Input, Output> | undefined;
}

export interface IllegalResult<State, Input, Output> {
  readonly model: SequentialModel<State, Input, Output>;
  readonly operations: readonly Operation<Input, Output>[];
  /** The operation whose return makes the history illegal. */
  readonly illegal: Operation<Input, Output>;
  /** The output of the model for the input of `illegal`. */
  outputIn(state: State): Output;
}

/** @throws Error if a variation exceeds the step budget */
export function findContradiction<State, Input, Output>(
  result: IllegalResult<State, Input, Output>,
  outputsMax: number,
): Contradiction<Input, Output> {
  const { model, operations, illegal } = result;
  const partition = model.partition?.(illegal.input);
  const related = operations.filter((each) => each !== illegal && model.partition?.(each.input) === partition);
  const others = { ...result, operations: prefixUpTo(related, illegal.returnedAt) };
  return { allowed: allowedOutputs(others, outputsMax), ruledOutBy: firstObstacle(others) };
}

/** Each round lets the operation have any output that is not known yet, and reads it from the linearization. */
function allowedOutputs<State, Input, Output>(
  { model, operations, illegal, outputIn }: IllegalResult<State, Input, Output>,
  outputsMax: number,
): Output[] {
  const allowed: Output[] = [];
  const open: SequentialModel<State, Input, Output> = {
    ...model,
    identify: (input, output) => `${input === illegal.input} ${model.identify(input, output)}`,
    step(state, input, output) {
      if (input !== illegal.input) return model.step(state, input, output);
      const isKnown = allowed.some((known) => model.step(state, input, known) !== ILLEGAL);
      return isKnown ? ILLEGAL : model.step(state, input, outputIn(state));
    },
  };
  while (allowed.length < outputsMax) {
    const order = linearize(open, [...operations, illegal]);
    if (order === undefined) break;
    const before = order.slice(0, order.indexOf(illegal));
    allowed.push(
      outputIn(before.reduce((state, { input, output }) => model.step(state, input, output) as State, model.initial())),
    );
  }
  return allowed;
}

/** An earlier invocation only adds linearizations, so a bisection finds the return that makes the difference. */
function firstObstacle<State, Input, Output>({ model, operations, illegal }: IllegalResult<State, Input, Output>) {
  const earlier = operations
    .filter(({ returnedAt }) => returnedAt < illegal.invokedAt)
    .sort((left, right) => left.returnedAt - right.returnedAt);
  let [legal, notLegal] = [-1, earlier.length];
  while (notLegal - legal > 1) {
    const middle = (legal + notLegal) >> 1;
    // The times of a history are whole numbers.
    const moved = { ...illegal, invokedAt: earlier[middle]!.returnedAt - 0.5 };
    if (linearize(model, [...operations, moved]) === undefined) notLegal = middle;
    else legal = middle;
  }
  return earlier[legal];
}

function linearize<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] | undefined {
  const check = new PartitionCheck(
    model,
    operations.toSorted((left, right) => left.invokedAt - right.invokedAt),
  );
  const verdict = check.run(STEPS);
  if (verdict === 'linearizable') return check.linearization();
  if (verdict === 'illegal') return undefined;
  throw new Error(`a variation of the history needs more than ${STEPS} steps`);
}
