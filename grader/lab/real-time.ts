/**
 * The simulation does not wait for a real timer, so a test that awaits one would end as `stuck`, and the solution would
 * be blamed. A real clock makes a grade unrepeatable. So the files of tests get **guarded** timers and clocks, which
 * end a run of `typekv/lab` without a verdict. At any other time they work, because tests on real sockets need them.
 */
import { misuse } from './arguments';

type Callable = (...values: unknown[]) => unknown;
type Members = Readonly<Record<string, unknown>>;

export const INSTEAD_OF_TIMER = 'world.sleep, or node.runtime in a node';
export const INSTEAD_OF_CLOCK = 'world.now';

/** The key under which a timer of Node has its version for `util.promisify`. */
const PROMISIFIED = Symbol.for('nodejs.util.promisify.custom');

let simulation: { readonly isRunning: boolean } | undefined;

export function refuseRealTimeDuring(current: { readonly isRunning: boolean }): void {
  simulation = current;
}

function refuse(name: string, instead: string): void {
  if (simulation?.isRunning === true) throw misuse(`${name} uses real time. Use ${instead}`);
}

function guarded(name: string, instead: string, real: Callable): Callable {
  const guard: Callable = (...values) => {
    refuse(name, instead);
    return real(...values);
  };
  const promisified = Reflect.get(real, PROMISIFIED) as Callable | undefined;
  // `util.promisify` marks the function that it returns as its own promisified version.
  if (promisified === undefined || promisified === real) return guard;
  return Object.assign(guard, { [PROMISIFIED]: guarded(name, instead, promisified) });
}

/** The methods of these objects need the real object as `this`. */
function withGuardedMethods(name: string, real: object, methods: readonly string[], instead: string): object {
  const get = (_: object, key: string | symbol): unknown => {
    const value: unknown = Reflect.get(real, key);
    if (typeof value !== 'function') return value;
    const bound = (value as Callable).bind(real);
    return typeof key === 'string' && methods.includes(key) ? guarded(`${name}.${key}`, instead, bound) : bound;
  };
  return new Proxy({}, { get });
}

/** A date with given values reads no clock. */
function guardedDate(real: DateConstructor): unknown {
  function Date(...values: unknown[]): unknown {
    if (new.target === undefined || values.length === 0) refuse('Date', INSTEAD_OF_CLOCK);
    return new.target === undefined ? real() : Reflect.construct(real, values, new.target);
  }
  const now = guarded('Date.now', INSTEAD_OF_CLOCK, () => real.now());
  return Object.assign(Date, { prototype: real.prototype, parse: real.parse, UTC: real.UTC, now });
}

const GUARDS: Readonly<Record<string, (real: never) => unknown>> = {
  setTimeout: (real: Callable) => guarded('setTimeout', INSTEAD_OF_TIMER, real),
  setInterval: (real: Callable) => guarded('setInterval', INSTEAD_OF_TIMER, real),
  setImmediate: (real: Callable) => guarded('setImmediate', INSTEAD_OF_TIMER, real),
  scheduler: (real: object) => withGuardedMethods('scheduler', real, ['wait', 'yield'], INSTEAD_OF_TIMER),
  performance: (real: object) => withGuardedMethods('performance', real, ['now'], INSTEAD_OF_CLOCK),
  Date: guardedDate,
};

/** The guarded versions of the timers and clocks that `owner` has, by name. */
export function guardedMembers(owner: object): Members {
  const present = Object.entries(GUARDS).filter(([name]) => name in owner);
  return Object.fromEntries(present.map(([name, guard]) => [name, guard(Reflect.get(owner, name) as never)]));
}

/** What a test gets for a module. */
export function guardedModule(name: string, exports: Members): Members {
  const hasRealTime = ['node:timers', 'node:timers/promises', 'node:perf_hooks'].includes(name);
  return hasRealTime ? { ...exports, ...guardedMembers(exports) } : exports;
}
