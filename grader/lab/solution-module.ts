/**
 * A test imports the solution as any other module. But each start of a node needs new instances of the modules, from
 * the solution that is graded. So the test gets a **stand-in**, whose functions load the real ones at each call.
 */
import type { ModuleScope } from '#harness/simulation/code-source';
import { crash } from '#harness/verdict/verdict';
import type { Node } from '#kit/node';

import { misuse } from './arguments';
import { Boundary, type BoundaryHost } from './boundary';

type Exports = Readonly<Record<string, unknown>>;

export interface ScopeHost extends Omit<BoundaryHost, 'within' | 'given'> {
  callsSolution(): void;
  /** @param origin its stack leads to the test's call of the solution */
  given(value: object, origin: Error): void;
}

/** The solution's modules in one incarnation of a node. */
class NodeScope {
  private readonly boundary: Boundary;
  private origin = new Error();

  constructor(
    node: Node,
    readonly modules: ModuleScope,
    private readonly host: ScopeHost,
  ) {
    const given = (value: object): void => host.given(value, this.origin);
    this.boundary = new Boundary({ ...host, given, within: (run) => within(this, run) });
    this.boundary.adopt(node);
  }

  /** Passes the arguments of the test to a function of the solution. */
  call(run: (values: unknown[]) => unknown, values: readonly unknown[], origin: Error): unknown {
    const { boundary, host } = this;
    this.origin = origin;
    host.callsSolution();
    return boundary.adopt(run(values.map((value) => boundary.toNode(value))));
  }
}

/** The scope of each incarnation, by its `Node`, its disk and its runtime. */
const scopes = new WeakMap<object, NodeScope>();

/** The modules for the calls of the current run that belong to no node. */
let scopeOfRun: (() => ModuleScope) | undefined;

/** The node for which code of the test is running, until that code's first `await`. */
let current: NodeScope | undefined;

function within<Result>(scope: NodeScope, run: () => Result): Result {
  const outer = current;
  current = scope;
  try {
    return run();
  } finally {
    current = outer;
  }
}

/** Calls the function that starts a node. The stand-ins that it calls use the modules of that node. */
export function startInScope<Service>(
  node: Node,
  modules: ModuleScope,
  host: ScopeHost,
  start: (node: Node) => Service,
): Service {
  const scope = new NodeScope(node, modules, host);
  for (const key of [node, node.disk, node.runtime]) scopes.set(key, scope);
  return within(scope, () => start(node));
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
    const scope = scopeAmong(values) ?? scopeAmong(values.flatMap(fieldsOf)) ?? current;
    const real = (scope?.modules ?? requireRun(name)).load<Exports>(module)[name];
    if (typeof real !== 'function' || (new.target !== undefined && real.prototype === undefined))
      throw crash(
        'exception',
        `${module.slice(1)}.ts does not export the ${new.target ? 'class' : 'function'} ${name}.`,
        {
          cause: { kind: 'missing export', name },
        },
      );
    const run = (given: unknown[]): unknown =>
      new.target === undefined ? Reflect.apply(real, undefined, given) : Reflect.construct(real, given);
    return scope === undefined ? run(values) : scope.call(run, values, new Error());
  }
  const refuseAsValue = (): never => {
    throw misuse(`a test can only call ${name}, which it imports from the solution`);
  };
  const refusal = { value: refuseAsValue };
  return Object.defineProperties(call, { [Symbol.toPrimitive]: refusal, [Symbol.hasInstance]: refusal });
}

function scopeAmong(values: readonly unknown[]): NodeScope | undefined {
  return values.map((value) => scopes.get(value as object)).find((found) => found !== undefined);
}

function fieldsOf(value: unknown): unknown[] {
  return typeof value === 'object' && value?.constructor === Object ? Object.values(value) : [];
}

function requireRun(name: string): ModuleScope {
  if (scopeOfRun === undefined) throw misuse(`${name} belongs to the solution, so call it inside of a test`);
  return scopeOfRun();
}
