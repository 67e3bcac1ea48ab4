/** Records the calls of all clients, and gives them to the linearizability checker with a test's `Model`. */
import { findContradiction } from '#harness/checkers/linearizability/contradiction';
import type { Operation } from '#harness/checkers/linearizability/history';
import { ILLEGAL, type SequentialModel } from '#harness/checkers/linearizability/model';
import { type Described, checkLinearizable } from '#harness/scenario/check-linearizable';
import type { CallResult } from '#harness/simulation/node-call';
import type { Property } from '#harness/verdict/property';

import { type Model, NO_ANSWER } from './api';
import { misuse, requireFunction, requireKeys, requireThat } from './arguments';
import { comparedValues } from './compared-values';
import { canonical, isSameData, printData } from './data';
import type { LabNode, Methods } from './node';

export interface Call {
  readonly client: number;
  /** The number of the call among those of its client, as the trace has it. */
  readonly operation: number;
  readonly node: LabNode;
  /** The method with its argument: `put({key: "x"})`. */
  readonly name: string;
  readonly method: string;
  readonly request: unknown;
}

/** The checker takes an output that is `undefined` for a missing answer, so a response is wrapped. */
interface Answer {
  readonly response: unknown;
}

interface LoggedCall extends Call {
  readonly invokedAt: number;
  returnedAt: number;
  /** `unknown` while the call is in flight. */
  result: CallResult<unknown>;
}

export class CallLog {
  private readonly calls: LoggedCall[] = [];
  private positions = 0;

  /** Returns the function to call when the call ends. The log keeps copies, because the test may change its values. */
  begin(call: Call): (result: CallResult<unknown>) => void {
    const logged: LoggedCall = {
      ...call,
      request: structuredClone(call.request),
      invokedAt: ++this.positions,
      returnedAt: Infinity,
      result: { kind: 'unknown' },
    };
    this.calls.push(logged);
    return (result) => {
      logged.result = structuredClone(result);
      if (result.kind === 'answered') logged.returnedAt = ++this.positions;
    };
  }

  /** One line per call, in the order of the calls. */
  print(): string {
    const outcome = ({ result }: LoggedCall): string =>
      printData(result.kind === 'answered' ? result.response : result.kind).replace(/^"(unknown|refused)"$/, '$1');
    return this.calls
      .map((call) => `client ${call.client} at ${call.node.name}: ${call.name} → ${outcome(call)}`)
      .join('\n');
  }

  checkLinearizable(property: string, nodes: readonly LabNode[], model: Model<Methods, unknown>): void {
    requireModel(model);
    const operations = this.calls.flatMap((call) => (nodes.includes(call.node) ? operationFor(call, model) : []));
    const nameOf = ({ input }: Operation<Call, Answer>) => ({
      actor: `client ${input.client}`,
      operation: input.operation,
    });
    checkLinearizable(
      sequentialModel(model),
      { operations, nameOf },
      (explanation) => {
        try {
          return describeIllegal(model, operations, explanation.stuck[0]!);
        } catch {
          // The search is too long, or the model throws in a state that the history never had. The verdict stands.
          return explanation;
        }
      },
      property as Property,
    );
  }
}

/** Empty if the call says nothing about the state: it had no effect, or it is a read without a result. */
function operationFor(call: LoggedCall, model: Model<Methods, unknown>): Operation<Call, Answer>[] {
  const { client, method, result, invokedAt, returnedAt } = call;
  const kind = kindOf(model, method);
  if (kind === undefined || result.kind === 'refused') return [];
  if (result.kind === 'answered' && model.isUnknown?.(result.response) !== true) {
    const output = { response: result.response };
    return model.isRefusal?.(result.response) === true ? [] : [{ client, input: call, output, invokedAt, returnedAt }];
  }
  return kind === 'reads' ? [] : [{ client, input: call, output: undefined, invokedAt, returnedAt: Infinity }];
}

const KINDS = ['reads', 'writes', 'steps'] as const;

function kindOf(model: Model<Methods, unknown>, method: string): (typeof KINDS)[number] | undefined {
  return KINDS.find((kind) => Object.hasOwn(model[kind] ?? {}, method));
}

/** A message lists at most this many responses. */
const ALLOWED_MAX = 3;

function describeIllegal(
  given: Model<Methods, unknown>,
  operations: readonly Operation<Call, Answer>[],
  illegal: Operation<Call, Answer>,
): Described<Call, Answer> {
  const model = sequentialModel(given);
  // A step judges a response, but cannot name the right ones.
  const isStep = kindOf(given, illegal.input.method) === 'steps';
  const outputIn = (state: unknown): Answer =>
    isStep ? illegal.output! : { response: apply(given, state, illegal.input).response };
  const { allowed, ruledOutBy: other } = findContradiction({ model, operations, illegal, outputIn }, ALLOWED_MAX + 1);
  const responses = allowed
    .slice(0, ALLOWED_MAX)
    .map(({ response }) => printData(response))
    .sort();
  const expected = isStep
    ? 'another result'
    : [...responses, ...(allowed.length > ALLOWED_MAX ? ['…'] : [])].join(' or ');
  const found = printData(illegal.output!.response);
  const { name, node } = illegal.input;
  const reason =
    other === undefined
      ? 'No order of the calls gives that result.'
      : `That result is out of date, because ${model.describe(other.input, other.output)} ` +
        `by client ${other.client} had already returned.`;
  return {
    message: `${name} by client ${illegal.client} at ${node.name}: expected ${expected}, found ${found}. ${reason}`,
    named: other === undefined ? [] : [other],
    comparison: [{ label: '', expected, yours: found }],
    ...comparedValues({
      asked: model.partition?.(illegal.input),
      allowed: allowed.map(({ response }) => response),
      found: illegal.output!.response,
    }),
  };
}

function requireModel(model: Model<Methods, unknown>): void {
  requireKeys('the model', model, ['initial', ...KINDS, 'key', 'isRefusal', 'isUnknown']);
  const { reads, writes, steps, key = String, isRefusal = Boolean, isUnknown = Boolean } = model;
  requireThat(typeof writes === 'object' && writes !== null, 'writes', 'an object with functions', writes);
  for (const [name, value] of Object.entries({ ...reads, ...writes, ...steps, key, isRefusal, isUnknown }))
    requireFunction(name, value);
  for (const kind of KINDS) {
    const twice = Object.keys(model[kind] ?? {}).find((name) => kindOf(model, name) !== kind);
    if (twice !== undefined) throw misuse(`the model has ${twice} both in ${kindOf(model, twice)} and in ${kind}`);
  }
}

function sequentialModel(model: Model<Methods, unknown>): SequentialModel<unknown, Call, Answer> {
  const { initial, key } = model;
  return {
    name: 'model of the test',
    initial: () => initial,
    step(before, call, answer) {
      if (kindOf(model, call.method) === 'steps') return judge(model, before, call, answer);
      const { state, response } = apply(model, before, call);
      return answer === undefined || isSameData(response, answer.response) ? state : ILLEGAL;
    },
    fingerprint: (state) => canonical(state),
    identify: ({ method, request }, answer) => canonical([method, request, answer]),
    isReadOnly: ({ method }) => kindOf(model, method) === 'reads',
    ...(key && { partition: ({ request }) => String(key(request)) }),
    describe: ({ name }, answer) => `${name} → ${answer === undefined ? '?' : printData(answer.response)}`,
  };
}

/** A call without an answer is always legal. If the model rejects it, it has had no effect. */
function judge({ steps }: Model<Methods, unknown>, before: unknown, call: Call, answer: Answer | undefined): unknown {
  const response = answer === undefined ? NO_ANSWER : structuredClone(answer.response);
  const state = steps![call.method]!(structuredClone(before), structuredClone(call.request), response);
  return state !== undefined ? state : answer === undefined ? before : ILLEGAL;
}

function apply(
  { reads = {}, writes }: Model<Methods, unknown>,
  before: unknown,
  { method, request }: Call,
): { state: unknown; response: unknown } {
  const [state, copy] = [structuredClone(before), structuredClone(request)];
  if (!Object.hasOwn(writes, method)) return { state: before, response: reads[method]!(state, copy) };
  const result = writes[method]!(state, copy);
  requireThat(Object.hasOwn(Object(result), 'state'), `the result of ${method}`, '{ state, response }', result);
  return result;
}
