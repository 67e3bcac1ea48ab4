import type { CodeSource } from '#harness/scenario/code-source';

/**
 * The given code and the reference, bundled into this program, so that the page needs no permission to compile code.
 * The modules have no state, so all stores share them.
 */
export const bundledCode: CodeSource = {
  instance: () => ({
    load<Exports>(name: string): Exports {
      const load = MODULES[name];
      if (load === undefined) throw new Error(`There is no module ${name}.`);
      return load() as Exports;
    },
  }),
};

/* eslint-disable @typescript-eslint/no-require-imports */
const MODULES: Readonly<Record<string, () => unknown>> = {
  '#cluster/raft-node': () => require('#cluster/raft-node') as unknown,
  '#cluster/scheduler/scheduler': () => require('#cluster/scheduler/scheduler') as unknown,
  '#cluster/store/service/kv-service': () => require('#cluster/store/service/kv-service') as unknown,
  '#cluster/store/store': () => require('#cluster/store/store') as unknown,
  '#cluster/transactions/transaction-service': () => require('#cluster/transactions/transaction-service') as unknown,
};
