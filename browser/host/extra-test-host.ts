/** The browser's replacement for `grader/catalogue/extra-test-host.ts`. `typekv debug` has precompiled the files. */
import assert from 'node:assert';

import { TESTS_FOLDER } from '#cli/debug/precompiled';
import type { PAGE_MODULES } from '#grader/catalogue/page-modules';
import * as lab from '#grader/lab/index';
import { loadShared } from '#grader/worker/shared-modules';

import { evaluate, toJavaScript } from './javascript';

const MODULES: Readonly<Record<string, unknown>> = {
  '#grader/lab/index': lab,
  'node:assert': assert,
  'node:assert/strict': assert.strict,
} satisfies Record<(typeof PAGE_MODULES)[number], unknown>;

export function compileTestFile(path: string, source: string): string {
  return toJavaScript(`${TESTS_FOLDER}/${path}`, source);
}

export function moduleFunction(code: string, fileName: string, globals: object): unknown {
  const source = `((${Object.keys(globals).join()}) => function (require, module, exports) {${code}\n})`;
  return Reflect.apply(evaluate(fileName, source) as () => unknown, undefined, Object.values(globals));
}

/** The command has already checked the imports. */
export function namedImports(): readonly never[] {
  return [];
}

/** The command has refused a test that imports a module which a page lacks. */
export function resolveModule(name: string): string {
  return name;
}

export function requireModule(name: string): unknown {
  return MODULES[name] ?? loadShared(name);
}
