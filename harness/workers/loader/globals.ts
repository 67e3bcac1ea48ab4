/**
 * The global names of JavaScript that a solution may use. Every other name is refused when the file is compiled, and
 * the message names the interface to use instead: a run must be a function of its seed, and a store must share nothing
 * with another.
 */
import type { Dependency } from '#harness/workers/loader/dependencies';
import { PART_FOLDERS } from '#kit/parts';

/** Deterministic globals. Their objects are frozen before a solution loads. */
export const ALLOWED_GLOBALS: ReadonlySet<string> = new Set([
  ...['undefined', 'NaN', 'Infinity', 'isNaN', 'isFinite', 'parseInt', 'parseFloat'],
  ...['encodeURI', 'encodeURIComponent', 'decodeURI', 'decodeURIComponent'],
  ...['Object', 'Array', 'String', 'Number', 'Boolean', 'Symbol', 'BigInt', 'RegExp', 'JSON', 'Reflect'],
  ...['Map', 'Set', 'WeakMap', 'WeakSet', 'Promise', 'Iterator', 'ArrayBuffer', 'DataView'],
  ...['Int8Array', 'Uint8Array', 'Uint8ClampedArray', 'Int16Array', 'Uint16Array', 'Int32Array', 'Uint32Array'],
  ...['Float32Array', 'Float64Array', 'BigInt64Array', 'BigUint64Array'],
  ...['EvalError', 'RangeError', 'ReferenceError', 'SyntaxError', 'TypeError', 'URIError', 'AggregateError'],
  ...['DisposableStack', 'AsyncDisposableStack', 'SuppressedError', 'escape', 'unescape', 'TextEncoder', 'TextDecoder'],
]);

/** The globals of which a solution gets our version; see `capabilities.ts`. */
export const CAPABILITY_NAMES = [
  ...(['Date', 'Math', 'console', 'globalThis', 'process', 'Intl'] as const),
  ...(['Error', 'AbortController', 'Buffer', 'atob', 'btoa', 'queueMicrotask', 'structuredClone'] as const),
] as const;

/** What a module gets from the loader. The script of `node -e` has globals with these names. */
export const MODULE_PARAMETERS = ['exports', 'require', 'module'] as const;

const AVAILABLE: ReadonlySet<string> = new Set([...ALLOWED_GLOBALS, ...CAPABILITY_NAMES, ...MODULE_PARAMETERS]);

/**
 * Forbidden globals that Node or some browsers lack. They are listed so that a solution gets the same
 * result everywhere.
 */
const REFUSED_EVERYWHERE: ReadonlySet<string> = new Set([
  ...['global', 'setImmediate', 'clearImmediate', 'SharedArrayBuffer', 'Float16Array', 'Temporal'],
  ...['navigator', 'Navigator', 'WebSocket', 'CloseEvent', 'ErrorEvent', 'EventSource', 'URLPattern'],
  ...['localStorage', 'sessionStorage', 'Storage', 'QuotaExceededError', 'gc', '__dirname', '__filename'],
]);

/** Whether a solution may not use this global. Returns false for a name that is not a global. */
export function isRefusedGlobal(name: string): boolean {
  return !AVAILABLE.has(name) && (name in globalThis || REFUSED_EVERYWHERE.has(name));
}

/** The global names of this host, and those that other hosts have. */
export function globalNames(): readonly string[] {
  return [...new Set([...Object.getOwnPropertyNames(globalThis), ...REFUSED_EVERYWHERE])];
}

/** What a solution may want from a forbidden global. The advice depends on the part: most parts get no runtime. */
type Advice = Readonly<Record<'now' | 'random' | 'timer', string>>;

const NOW = ({ now }: Advice): string => now;
const RANDOM = ({ random }: Advice): string => random;
const TIMER = ({ timer }: Advice): string => timer;
const MICROTASK = 'use queueMicrotask or a promise';
const COLLECTOR = 'close or delete what is no longer needed; the machine decides when the collector runs';
const EVAL = 'write the code in a file of the part';
/** The advice for a forbidden global that has no specific advice below. */
const INTERFACES =
  'a store reaches its environment only through its interfaces (kit/engine, kit/runtime, kit/transport)';

const INSTEAD: Readonly<Record<string, string | ((advice: Advice) => string)>> = {
  performance: NOW,
  'Intl.DateTimeFormat': NOW,
  'Intl.NumberFormat': 'use toFixed',
  Temporal: NOW,
  crypto: RANDOM,
  setTimeout: TIMER,
  setInterval: TIMER,
  setImmediate: TIMER,
  clearTimeout: TIMER,
  clearInterval: TIMER,
  clearImmediate: TIMER,
  Float16Array: 'use Float32Array',
  AbortSignal: 'use the signal of an AbortController',
  EventTarget: 'use the EventEmitter of node:events',
  MessageChannel: MICROTASK,
  WeakRef: COLLECTOR,
  FinalizationRegistry: COLLECTOR,
  WebAssembly: 'write TypeScript',
  SharedArrayBuffer: 'use ArrayBuffer',
  Atomics: 'await a promise',
  // The simulation reads the values that a solution passes to it, and a proxy could return something different on each
  // read.
  Proxy: 'write an object with methods',
  eval: EVAL,
  Function: `${EVAL}, and test for a function with typeof`,
  global: 'use globalThis',
  'Date()': NOW,
  'new Date()': NOW,
  'Date.now()': NOW,
  'Math.random()': RANDOM,
  'process.hrtime': NOW,
  'process.uptime': NOW,
  'process.nextTick': MICROTASK,
  'process.stdout': 'use console.log',
  'process.stderr': 'use console.error',
  'process.exit': 'throw an error',
  'node:crypto': ({ random }) => `${random}, or the checksum of kit/design/checksum`,
  'node:perf_hooks': NOW,
  'node:timers': TIMER,
  'node:timers/promises': TIMER,
};

/**
 * The error message for the use of `what`: a forbidden global, a member of a global, or one of Node's modules.
 *
 * @param folder the name of the part's folder. Other names, such as that of an own lab, get the general advice
 */
export function forbiddenMessage(what: string, { otherwise = INTERFACES, folder = '' } = {}): string {
  const instead = Object.hasOwn(INSTEAD, what) ? INSTEAD[what]! : otherwise;
  const advice = PART_FOLDERS.includes(folder) ? (ADVICE_BY_FOLDER[folder] ?? WITHOUT_RUNTIME) : IN_ANY_FILE;
  return `${what} is not available to a solution. Instead: ${typeof instead === 'string' ? instead : instead(advice)}.`;
}

const IN_ANY_FILE = {
  now: 'use runtime.now() if your code gets a runtime, or else a counter',
  random: 'use runtime.random(bound) if your code gets a runtime, or else a fixed rule',
  timer: 'use runtime.setTimer or runtime.sleep if your code gets a runtime, or else act in a later call',
};

const WITHOUT_RUNTIME = {
  now: 'use a time from your arguments, or a counter, because this part has no clock',
  random: 'choose by a fixed rule, such as the first candidate',
  timer: 'await the promise that you need, or act in a later call, because this part has no timers',
};

const IN_RAFT = {
  now: 'count ticks or calls',
  random: 'use state.config.random(bound) if the function gets the RaftState, or else a fixed rule',
  timer: 'act in a later tick or call',
};

function withRuntime(owner: string): Advice {
  return {
    now: `use ${owner}.runtime.now()`,
    random: `use ${owner}.runtime.random(bound)`,
    timer: `use ${owner}.runtime.setTimer(delayMs, callback) or ${owner}.runtime.sleep(delayMs)`,
  };
}

/** The folders whose code gets a source of time or of random numbers. */
const ADVICE_BY_FOLDER: Readonly<Record<string, Advice>> = {
  lab2a: IN_RAFT,
  lab2c: IN_RAFT,
  lab3a: IN_RAFT,
  lab5a: IN_RAFT,
  lab5b: { ...IN_RAFT, now: 'use state.config.lease.now() if there is a lease, or else count ticks' },
  lab5c: IN_RAFT,
  lab5d: { ...WITHOUT_RUNTIME, timer: 'use host.sleep(milliseconds)' },
  lab7b: withRuntime('node'),
  lab7c: withRuntime('host'),
};

/** The first forbidden name in a line of source. The line is not parsed, so use it only to explain an error. */
export function forbiddenNameIn(line: string): string | undefined {
  const code = line.replace(/\/\/.*|^\s*\/?\*.*/, '');
  const names = Object.keys(INSTEAD).map((name) => name.replace(/[.()]/g, '\\$&'));
  return new RegExp(`\\b(?:${names.join('|')})(?!\\w)`).exec(code)?.[0];
}

/** Why a solution may not use a global in this way; `undefined` if it may. */
export function refusalOfUse({ kind, name, use }: Dependency, folder?: string): string | undefined {
  if (isRefusedGlobal(name)) return forbiddenMessage(name, { folder });
  if (kind === 'change' && ALLOWED_GLOBALS.has(name))
    return `${use} cannot be changed, because all stores share it. Instead: write a function of your own.`;
  if (/^(?:process\.(?!env$)|Intl\.(?!Collator$))/.test(use)) return forbiddenMessage(use, { folder });
  const call = [use, `${use}()`].find((each) => use !== name && Object.hasOwn(INSTEAD, each));
  return call && forbiddenMessage(call, { folder });
}
