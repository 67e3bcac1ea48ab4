/**
 * A test imports the solution as any other module. But each start of a node needs new instances of the modules, from
 * the solution that is graded. So the test gets a **stand-in**, whose functions load the real ones at each call.
 */
import type { ModuleScope } from '#harness/simulation/code-source';
import { crash } from '#harness/verdict/verdict';
import type { Node } from '#kit/node';

import { misuse } from './arguments';

type Exports = Readonly<Record<string, unknown>>;

/** The modules of each incarnation, by its `Node`, its disk and its runtime. */
const scopes = new WeakMap<object, ModuleScope>();

/** The modules for the calls of the current run that belong to no node. */
let scopeOfRun: (() => ModuleScope) | undefined;

/** The modules of the node whose start function is running, until its first `await`. */
let scopeOfStart: ModuleScope | undefined;

/** Calls the function that starts a node. The stand-ins that it calls use the modules of that node. */
export function startInScope<Service>(node: Node, scope: ModuleScope, start: (node: Node) => Service): Service {
  for (const key of [node, node.disk, node.runtime]) scopes.set(key, scope);
  scopeOfStart = scope;
  try {
    return start(node);
  } finally {
    scopeOfStart = undefined;
  }
}

export function setScopeOfRun(instantiate: (() => ModuleScope) | undefined): void {
  let scope: ModuleScope | undefined;
  scopeOfRun = instantiate && (() => (scope ??= instantiate()));
}

/**
 * @param name the module: `#labs/commit/participant`
 * @param stub the exports of its stub. The test gets its constants from here, so that a student cannot change them.
 *   Without it, every name is taken for a function
 */
export function standInFor(name: string, stub?: Exports): Exports {
  const exportOf = (exported: string): unknown =>
    stub === undefined || typeof stub[exported] === 'function' ? standIn(name, exported) : stub[exported];
  if (stub !== undefined)
    return { __esModule: true, ...Object.fromEntries(Object.keys(stub).map((each) => [each, exportOf(each)])) };
  return new Proxy({}, { get: (_, exported) => exported === '__esModule' || exportOf(String(exported)) });
}

/** A call that gets a node, also as a field of an argument, runs in the modules of that node. */
function standIn(module: string, name: string): unknown {
  function call(...values: unknown[]): unknown {
    if (new.target !== undefined && new.target !== call) refuseAsValue();
    const scope = scopeAmong(values) ?? scopeAmong(values.flatMap(fieldsOf)) ?? scopeOfStart ?? requireRun(name);
    const real = scope.load<Exports>(module)[name];
    if (typeof real !== 'function' || (new.target !== undefined && real.prototype === undefined))
      throw crash(
        'exception',
        `${module.slice(1)}.ts does not export the ${new.target ? 'class' : 'function'} ${name}.`,
        {
          cause: { kind: 'missing export', name },
        },
      );
    return new.target === undefined ? Reflect.apply(real, undefined, values) : Reflect.construct(real, values);
  }
  const refuseAsValue = (): never => {
    throw misuse(`a test can only call ${name}, which it imports from the solution`);
  };
  const refusal = { value: refuseAsValue };
  return Object.defineProperties(call, { [Symbol.toPrimitive]: refusal, [Symbol.hasInstance]: refusal });
}

function scopeAmong(values: readonly unknown[]): ModuleScope | undefined {
  return values.map((value) => scopes.get(value as object)).find((found) => found !== undefined);
}

function fieldsOf(value: unknown): unknown[] {
  return typeof value === 'object' && value?.constructor === Object ? Object.values(value) : [];
}

function requireRun(name: string): ModuleScope {
  if (scopeOfRun === undefined) throw misuse(`${name} belongs to the solution, so call it inside of a test`);
  return scopeOfRun();
}
