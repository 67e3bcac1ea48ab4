import { type Effect, ILLEGAL, type SequentialModel } from '#harness/checkers/linearizability/model';
import type { Operation, Result } from '#kit/design/replicated-store';
import type { AnswerFacts, RequestFacts } from '#harness/trace/facts';

export interface Output {
  readonly result: Result;
}

/** A long value is shown by its end, where appends change it. */
const SHOWN_CHARACTERS = 40;

function quote(value: Result): string {
  const isLong = typeof value === 'string' && value.length > SHOWN_CHARACTERS;
  return JSON.stringify(isLong ? `…${value.slice(-SHOWN_CHARACTERS)}` : value);
}

export function describeCall(input: Operation): string {
  const values = input.kind === 'get' ? [] : input.kind === 'cas' ? [input.expected, input.value] : [input.value];
  return `${input.kind}(${[input.key, ...values].map(quote).join(', ')})`;
}

export function describeResult({ kind }: Operation, result: Result): string {
  return kind === 'put' || kind === 'append' ? 'ok' : quote(result);
}

export function callFacts(input: Operation): RequestFacts {
  return { keys: [quote(input.key)], ...(input.kind === 'get' ? { isRead: true } : { values: [quote(input.value)] }) };
}

export function resultFacts(result: Result): AnswerFacts {
  return typeof result === 'string' ? { value: quote(result), values: [quote(result)] } : {};
}

/** Independent keys with get, put, append and compare-and-set. */
export const storeModel: SequentialModel<string | null, Operation, Output> = {
  name: 'key-value with compare-and-set',
  initial: () => null,
  step(state, input, output) {
    if (input.kind === 'get') return output === undefined || output.result === state ? state : ILLEGAL;
    if (input.kind !== 'cas') return input.kind === 'put' ? input.value : (state ?? '') + input.value;
    const matches = state === input.expected;
    if (output !== undefined && output.result !== matches) return ILLEGAL;
    return matches ? input.value : state;
  },
  fingerprint: encode,
  identify: (input, output) => JSON.stringify([input, output]),
  isReadOnly: (input, output) => input.kind === 'get' || (input.kind === 'cas' && output?.result === false),
  partition: (input) => input.key,
  effects: (operations) => operations.map(({ input, output }) => effectsOf(input, output)),
  valueAt: encode,
  describe: (input, output) =>
    `${describeCall(input)} → ${output === undefined ? '?' : describeResult(input, output.result)}`,
};

/** Encodes a value as an `Effect` requires. */
function encode(value: Result): string {
  return value === null ? '' : `=${String(value)}`;
}

function effectsOf(input: Operation, output: Output | undefined): readonly Effect[] {
  const location = '';
  if (input.kind === 'get')
    return output === undefined ? [] : [{ kind: 'read', location, value: encode(output.result) }];
  if (input.kind === 'append') return [{ kind: 'append', location, value: input.value }];
  const write = { kind: 'write', location, value: encode(input.value) } as const;
  if (input.kind !== 'cas') return [write];
  if (output?.result === true) return [{ kind: 'read', location, value: encode(input.expected) }, write];
  return [{ kind: 'other', location, mayLeave: output === undefined ? [write.value] : [] }];
}
