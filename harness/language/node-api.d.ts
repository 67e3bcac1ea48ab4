// The parts of Node's API that a solution may use. `harness/workers/loader/node-api/` implements them.

declare const console: Record<
  | ('log' | 'info' | 'warn' | 'error' | 'debug' | 'trace' | 'dir' | 'dirxml' | 'table' | 'assert')
  | ('count' | 'countReset' | 'group' | 'groupCollapsed' | 'groupEnd' | 'clear')
  | ('time' | 'timeLog' | 'timeEnd' | 'timeStamp' | 'profile' | 'profileEnd'),
  (...values: unknown[]) => void
>;

interface SolutionProcess {
  /** A solution sees only the environment variable `DEBUG`. Use it to switch your debug output on. */
  readonly env: { readonly DEBUG: string | undefined; readonly NODE_ENV?: undefined };
}
declare const process: SolutionProcess;

declare function atob(base64: string): string;
declare function btoa(text: string): string;
declare function queueMicrotask(callback: () => void): void;
declare function structuredClone<Value>(value: Value): Value;

interface ErrorConstructor {
  captureStackTrace(target: object, above?: unknown): void;
}

interface TextEncoder {
  readonly encoding: string;
  encode(text?: string): Uint8Array<ArrayBuffer>;
  encodeInto(text: string, target: Uint8Array): { read: number; written: number };
}
declare var TextEncoder: new () => TextEncoder;

interface TextDecoder {
  readonly encoding: string;
  decode(bytes?: ArrayBufferLike | ArrayBufferView | null, options?: { stream?: boolean }): string;
}
declare var TextDecoder: new (encoding?: string, options?: { fatal?: boolean; ignoreBOM?: boolean }) => TextDecoder;

interface AbortSignal {
  readonly aborted: boolean;
  readonly reason: unknown;
  onabort: (() => void) | null;
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
  throwIfAborted(): void;
}
interface AbortController {
  readonly signal: AbortSignal;
  abort(reason?: unknown): void;
}
declare var AbortController: new () => AbortController;

type BufferEncoding = 'utf8' | 'utf-8' | 'utf16le' | 'latin1' | 'binary' | 'ascii' | 'hex' | 'base64';

/** Methods such as `readUInt32BE` and `writeUInt32BE`. */
type BufferAccessors<Name extends string, Value> = Record<`read${Name}`, (offset?: number) => Value> &
  Record<`write${Name}`, (value: Value, offset?: number) => number>;

interface Buffer<Memory extends ArrayBufferLike = ArrayBuffer>
  extends
    Uint8Array<Memory>,
    BufferAccessors<`${'Int' | 'UInt' | 'Uint'}${8 | `${16 | 32}${'BE' | 'LE'}`}`, number>,
    BufferAccessors<`${'Float' | 'Double'}${'BE' | 'LE'}`, number>,
    BufferAccessors<`Big${'Int' | 'UInt'}64${'BE' | 'LE'}`, bigint>,
    Record<`read${'Int' | 'UInt'}${'BE' | 'LE'}`, (offset: number, bytes: number) => number>,
    Record<`write${'Int' | 'UInt'}${'BE' | 'LE'}`, (value: number, offset: number, bytes: number) => number> {
  compare(other: Uint8Array): -1 | 0 | 1;
  copy(target: Uint8Array, targetStart?: number, start?: number, end?: number): number;
  equals(other: Uint8Array): boolean;
  /** Unlike the `slice` of a `Uint8Array`, this one does not copy. */
  slice(start?: number, end?: number): Buffer;
  subarray(start?: number, end?: number): Buffer<Memory>;
  toString(encoding?: BufferEncoding, start?: number, end?: number): string;
  write(text: string, offset?: number, encoding?: BufferEncoding): number;
}
declare var Buffer: {
  alloc(size: number, fill?: number | string | Uint8Array): Buffer;
  allocUnsafe(size: number): Buffer;
  byteLength(value: string | Uint8Array, encoding?: BufferEncoding): number;
  compare(left: Uint8Array, right: Uint8Array): -1 | 0 | 1;
  concat(list: readonly Uint8Array[], length?: number): Buffer;
  from(memory: ArrayBufferLike, offset?: number, length?: number): Buffer;
  from(content: string | ArrayLike<number>, encoding?: BufferEncoding): Buffer;
  isBuffer(value: unknown): value is Buffer;
  [Symbol.hasInstance](value: unknown): value is Buffer;
};

declare module 'node:assert' {
  type Message = string | Error;
  function assert(value: unknown, message?: Message): asserts value;
  namespace assert {
    function ok(value: unknown, message?: Message): asserts value;
    function fail(message?: Message): never;
    function ifError(value: unknown): asserts value is null | undefined;
    function equal(actual: unknown, expected: unknown, message?: Message): void;
    function notEqual(actual: unknown, expected: unknown, message?: Message): void;
    function strictEqual<Value>(actual: unknown, expected: Value, message?: Message): asserts actual is Value;
    function notStrictEqual(actual: unknown, expected: unknown, message?: Message): void;
    function deepEqual(actual: unknown, expected: unknown, message?: Message): void;
    function notDeepEqual(actual: unknown, expected: unknown, message?: Message): void;
    function deepStrictEqual<Value>(actual: unknown, expected: Value, message?: Message): asserts actual is Value;
    function notDeepStrictEqual(actual: unknown, expected: unknown, message?: Message): void;
    function match(text: string, pattern: RegExp, message?: Message): void;
    function doesNotMatch(text: string, pattern: RegExp, message?: Message): void;
    const AssertionError: new (message?: string) => Error;
    const strict: typeof assert;
  }
  export = assert;
}

declare module 'node:buffer' {
  export import Buffer = globalThis.Buffer;
}

declare module 'node:events' {
  // As in Node's own types, the events of an emitter without a type argument have any arguments.
  // eslint-disable-next-line @typescript-eslint/no-explicit-any
  type Arguments = any[];
  type Listener<Values extends Arguments> = (...values: Values) => void;
  class Emitter<Events extends Record<keyof Events, Arguments> = Record<string | symbol, Arguments>> {
    on<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): this;
    once<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): this;
    off<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): this;
    addListener<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): this;
    prependListener<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): this;
    removeListener<Name extends keyof Events>(name: Name, listener: Listener<Events[Name]>): this;
    removeAllListeners(name?: keyof Events): this;
    emit<Name extends keyof Events>(name: Name, ...values: Events[Name]): boolean;
    listenerCount(name: keyof Events): number;
    setMaxListeners(count: number): this;
  }
  namespace Emitter {
    export { Emitter as EventEmitter };
    export function once(emitter: { once: unknown }, name: string | symbol): Promise<Arguments>;
  }
  export = Emitter;
}

declare module 'node:process' {
  export = process;
}

declare module 'node:util' {
  interface InspectOptions {
    depth?: number | null;
    colors?: boolean;
    compact?: boolean | number;
    sorted?: boolean;
    breakLength?: number;
    maxArrayLength?: number | null;
    maxStringLength?: number | null;
  }
  export function format(...values: unknown[]): string;
  export function inspect(value: unknown, options?: InspectOptions): string;
  export function isDeepStrictEqual(left: unknown, right: unknown): boolean;
  export import TextDecoder = globalThis.TextDecoder;
  export import TextEncoder = globalThis.TextEncoder;
}

declare module 'node:assert/strict' {
  import same = require('node:assert');
  export = same;
}

declare module 'assert' {
  import same = require('node:assert');
  export = same;
}

declare module 'assert/strict' {
  import same = require('node:assert');
  export = same;
}

declare module 'buffer' {
  import same = require('node:buffer');
  export = same;
}

declare module 'events' {
  import same = require('node:events');
  export = same;
}

declare module 'process' {
  import same = require('node:process');
  export = same;
}

declare module 'util' {
  import same = require('node:util');
  export = same;
}
