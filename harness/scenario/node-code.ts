import type { ModuleScope } from '#harness/simulation/code-source';
import type { ModuleName, Modules } from '#harness/simulation/modules';

/**
 * The modules of one incarnation of a node. A solution may keep caches and assertions in their variables, so they must
 * only see calls that one real process could get.
 */
export interface NodeCode extends ModuleScope {
  /**
   * Returns new instances of the modules, for another case or a restart that a test plays on the same node. Unlike the
   * start of a node, this is synchronous and adds no event to the trace.
   */
  fresh(): NodeCode;
}

export function nodeCode(instantiate: () => ModuleScope): NodeCode {
  const scope = instantiate();
  return {
    load: <Exports>(name: string) => scope.load<Exports>(name),
    within: scope.within,
    solutionModules: scope.solutionModules,
    fresh: () => nodeCode(instantiate),
  };
}

type Functions = Readonly<Record<string, (subject: object, ...rest: unknown[]) => unknown>>;

/**
 * Loads a module whose functions take the state of a node, such as its log, as their first argument. Each such object
 * gets its own instance of the module.
 */
export function loadPerSubject<Name extends ModuleName>(code: NodeCode, name: Name): Modules[Name] {
  const instances = new WeakMap<object, Functions>();
  const dispatching =
    (exported: string): Functions[string] =>
    (subject, ...rest) => {
      if (!instances.has(subject)) instances.set(subject, code.fresh().load<Functions>(name));
      return instances.get(subject)![exported]!(subject, ...rest);
    };
  const entries = Object.entries(code.load<object>(name));
  return Object.fromEntries(
    entries.map(([exported, value]) => [exported, typeof value === 'function' ? dispatching(exported) : value]),
  ) as Modules[Name];
}
