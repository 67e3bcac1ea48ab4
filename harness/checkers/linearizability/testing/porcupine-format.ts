import { bytesOf } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';

import type { Operation } from '../history';
import type { CasRegisterInput, CasRegisterOutput } from './cas-register';
import type { KeyValueInput, KeyValueOutput } from '../models/key-value';

/** Parsers for the test histories of Porcupine (a linearizability checker in Go). */

/**
 * A log of Jepsen's test of etcd: a compare-and-set register. Lines of other loggers, and what Jepsen's nemesis did,
 * are ignored.
 *
 * `:fail :cas` found another value; `:fail :read` has no information; `:info` may or may not have happened.
 *
 * @throws TypeKVError `InvalidArgument` for a line that is none of these, a return without an invocation, and a log
 *   without events
 */
export function parseEtcdLog(text: string): Operation<CasRegisterInput, CasRegisterOutput>[] {
  const calls = new OperationBuilder<CasRegisterInput, CasRegisterOutput>();
  parseLines(text, calls, (line) => {
    const match = /jepsen\.util - (\d+)\s+:(invoke|ok|fail|info)\s+:(read|write|cas)\s+(.*)$/.exec(line);
    if (match === null) return /^[A-Z]+\s+(?!jepsen\.util )\S+ - |^INFO\s+jepsen\.util - :nemesis\s/.test(line);
    const [, client, event, kind, value] = match as unknown as [string, string, string, string, string];
    if (event === 'invoke') calls.open(client, etcdInput(kind, value));
    else if (event === 'info' || value === ':timed-out') calls.abandon(client);
    else
      calls.answer(
        client,
        kind === 'cas' ? { swapped: event === 'ok' } : kind === 'read' ? { value: registerRead(value) } : {},
      );
    return true;
  });
  return calls.operations;
}

function etcdInput(kind: string, value: string): CasRegisterInput {
  if (kind === 'read') return { kind };
  if (kind === 'write') return { kind, value };
  const [from, to] = value.replace(/[[\]]/g, '').split(' ');
  return { kind: 'cas', from: from!, to: to! };
}

function registerRead(value: string): string | null {
  return value === 'nil' ? null : value;
}

/**
 * A history of a key-value store with get, put and append, one line per event. In this format a get of an absent key
 * returns the empty string. It is parsed as null, because no history of Porcupine puts the empty string.
 *
 * @throws TypeKVError `InvalidArgument` for a line that is no event, a return without an invocation, and a history
 *   without events
 */
export function parseKeyValueLog(text: string): Operation<KeyValueInput, KeyValueOutput>[] {
  const calls = new OperationBuilder<KeyValueInput, KeyValueOutput>();
  parseLines(text, calls, (line) => {
    const match =
      /^\{:process (\d+), :type :(invoke|ok), :f :(get|put|append), :key "(.*)", :value (nil|"(.*)")\}$/.exec(line);
    if (match === null) return false;
    const [, client, event, kind, key, , value] = match as unknown as string[];
    if (event === 'invoke') calls.open(client!, keyValueInput(kind!, bytesOf(key!), value));
    else calls.answer(client!, kind === 'get' ? { value: value ? bytesOf(value) : null } : {});
    return true;
  });
  return calls.operations;
}

function keyValueInput(kind: string, key: Uint8Array, value: string | undefined): KeyValueInput {
  if (kind === 'get') return { kind, key };
  if (value === undefined) throw new CallError(`${kind} without a value`);
  return { kind: kind === 'put' ? 'put' : 'append', key, value: bytesOf(value) };
}

/** The maximum number of characters of a line that a message quotes. */
const LINE_LENGTH_MAX = 100;

/**
 * Parses a history line by line. A line that was skipped by mistake could make an illegal history legal, so each must
 * be understood.
 *
 * @param parse returns false if it does not understand a line
 */
function parseLines(
  text: string,
  calls: { readonly operations: readonly unknown[] },
  parse: (line: string) => boolean,
): void {
  for (const [i, line] of text.split('\n').entries()) {
    const refuse = (why: string): never => {
      throw new TypeKVError('InvalidArgument', `line ${i + 1}: ${why}: ${line.trim().slice(0, LINE_LENGTH_MAX)}`);
    };
    // U+FFFD replaces bytes that could not be decoded. Different keys could then look equal.
    if (line.includes('\ufffd')) refuse('unknown encoding, save the file as UTF-8');
    try {
      if (line.trim() !== '' && !parse(line.trim())) refuse('this is not an event of the format');
    } catch (error) {
      if (error instanceof CallError) refuse(error.message);
      throw error;
    }
  }
  if (calls.operations.length === 0) throw new TypeKVError('InvalidArgument', 'there are no events');
}

/** The error for an event that contradicts earlier events, or lacks a value. */
class CallError extends Error {}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** Converts a sequence of events into operations. A return belongs to the last invocation of its client. */
class OperationBuilder<Input, Output> {
  readonly operations: Mutable<Operation<Input, Output>>[] = [];
  private readonly openOf = new Map<string, Mutable<Operation<Input, Output>>>();
  private events = 0;

  open(client: string, input: Input): void {
    const operation = {
      client: Number(client),
      input,
      output: undefined,
      invokedAt: this.events++,
      returnedAt: Infinity,
    };
    this.operations.push(operation);
    this.openOf.set(client, operation);
  }

  answer(client: string, output: Output): void {
    const operation = this.abandon(client);
    operation.output = output;
    operation.returnedAt = this.events++;
  }

  /** Ends the client's open operation without a return, so that it remains indeterminate. */
  abandon(client: string): Mutable<Operation<Input, Output>> {
    const operation = this.openOf.get(client);
    if (operation === undefined) throw new CallError(`client ${client}: a return without an invocation`);
    this.openOf.delete(client);
    return operation;
  }
}
