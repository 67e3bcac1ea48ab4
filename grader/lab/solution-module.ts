/**
 * A test imports the solution as any other module. But each start of a node needs new instances of the modules, from
 * the solution that is graded. So the test gets a **stand-in**, whose functions load the real ones when they are called.
 */
import type { ModuleScope } from '#harness/simulation/code-source';
import { crash } from '#harness/verdict/verdict';

import { misuse } from './arguments';

type Exports = Readonly<Record<string, unknown>>;

/** The modules of each incarnation, by its `Node`. */
const scopes = new WeakMap<object, ModuleScope>();

/** The modules for the calls of the current run that belong to no node. */
let scopeOfRun: (() => ModuleScope) | undefined;

export function setScopeOfNode(node: object, scope: ModuleScope): void {
  scopes.set(node, scope);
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

/** A call that gets a node runs in the modules of that node. */
function standIn(module: string, name: string): unknown {
  function call(...values: unknown[]): unknown {
    const scope = values.map((value) => scopes.get(value as object)).find((found) => found !== undefined);
    const real = (scope ?? requireRun(name)).load<Exports>(module)[name];
    if (typeof real !== 'function')
      throw crash('exception', `${module.slice(1)}.ts does not export the function ${name}.`, {
        cause: { kind: 'missing export', name },
      });
    return new.target === undefined ? Reflect.apply(real, undefined, values) : Reflect.construct(real, values);
  }
  const refuseAsValue = (): never => {
    throw misuse(`a test can only call ${name}, which it imports from the solution`);
  };
  return Object.assign(call, { [Symbol.toPrimitive]: refuseAsValue });
}

function requireRun(name: string): ModuleScope {
  if (scopeOfRun === undefined) throw misuse(`${name} belongs to the solution, so call it inside of a test`);
  return scopeOfRun();
}
