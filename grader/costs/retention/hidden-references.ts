/**
 * JavaScript cannot read the private fields of an object, or the variables that a function has captured. V8's inspector
 * can, without pausing the program. It knows objects only by ids, so each value goes in and out through a mailbox.
 */
import type { Runtime, Session } from 'node:inspector';

/** The values of fields or variables, by their names. */
export type NamedValues = readonly (readonly [name: string, value: unknown])[];

export interface Inspected {
  /** Identifies the file that defines a function. Other objects, and built-in or bound functions, have none. */
  readonly scriptId: string | undefined;
  readonly privateFields: NamedValues;
  /** The variables of each scope around a function. The innermost scope comes first, and that of the module last. */
  scopes(): readonly NamedValues[];
}

/** The types of Node lack the private fields. */
interface Properties extends Runtime.GetPropertiesReturnType {
  readonly privateProperties?: readonly Runtime.InternalPropertyDescriptor[];
}

interface Scope {
  readonly description: string;
  readonly object: object;
}

const MAILBOX = 'typekvMailbox';
const SCOPES_OF_PROCESS = ['Global', 'Script'];

/** A session of the inspector. It holds on to the inspected objects until it is disposed. */
export class HiddenReferences implements Disposable {
  private readonly session: Session;
  private readonly mailbox: { values: unknown[] } = { values: [] };
  private readonly mailboxId: string;

  constructor() {
    // This is no import, because the playground bundles the workloads, although it never runs them.
    this.session = new (process.getBuiltinModule('node:inspector').Session)();
    this.session.connect();
    Reflect.set(globalThis, MAILBOX, this.mailbox);
    this.mailboxId = this.post<Runtime.EvaluateReturnType>('evaluate', { expression: MAILBOX }).result.objectId!;
    Reflect.deleteProperty(globalThis, MAILBOX);
  }

  [Symbol.dispose](): void {
    this.session.disconnect();
  }

  inspect(object: object): Inspected {
    this.mailbox.values = [object];
    const { objectId } = this.callMailbox('function () { return this.values[0]; }');
    const found = this.post<Properties>('getProperties', { objectId, ownProperties: true });
    const internal = (name: string): Runtime.RemoteObject | undefined =>
      found.internalProperties?.find((property) => property.name === name)?.value;
    const fields = (found.privateProperties ?? []).filter(({ value }) => value?.objectId !== undefined);
    const values = this.receive(fields.map(({ value }) => value!));
    return {
      scriptId: (internal('[[FunctionLocation]]')?.value as { scriptId: string } | undefined)?.scriptId,
      privateFields: fields.map(({ name }, i) => [name, values[i]]),
      scopes: () => this.readScopes(internal('[[Scopes]]')!),
    };
  }

  private readScopes(list: Runtime.RemoteObject): readonly NamedValues[] {
    // The inspector's lists have no prototype.
    const scopes = Array.from(this.receive([list])[0] as ArrayLike<Scope>);
    return scopes
      .filter(({ description }) => !SCOPES_OF_PROCESS.includes(description))
      .map(({ object }) => Object.entries(object));
  }

  /** The objects that have these ids. */
  private receive(remotes: readonly Runtime.RemoteObject[]): readonly unknown[] {
    if (remotes.length === 0) return [];
    this.callMailbox('function (...values) { this.values = values; }', remotes);
    return this.mailbox.values;
  }

  private callMailbox(functionDeclaration: string, given: readonly Runtime.RemoteObject[] = []): Runtime.RemoteObject {
    const call = {
      objectId: this.mailboxId,
      functionDeclaration,
      arguments: given.map(({ objectId }) => ({ objectId })),
    };
    return this.post<Runtime.CallFunctionOnReturnType>('callFunctionOn', call).result;
  }

  /** The inspector of the own thread answers before `post` returns. */
  private post<Result>(method: string, parameters: object): Result {
    const answer: { error?: Error | null; result?: unknown } = {};
    this.session.post(`Runtime.${method}`, parameters, (error, result) => Object.assign(answer, { error, result }));
    if (answer.error) throw answer.error;
    return answer.result as Result;
  }
}
