/** What `ExtraTestLoader` needs of Node. `browser/host/extra-test-host.ts` does the same in the debugger's page. */
import { compileFunction } from 'node:vm';

import { loadCompiler } from '#harness/typescript/load-compiler';

/** An import declaration, with the names in its braces. */
interface NamedImport {
  readonly module: string;
  readonly names: readonly string[];
}

/** A module of CommonJS, with its source map inline. */
export function compileTestFile(path: string, source: string): string {
  return compile(path, source, 'commonjs');
}

/**
 * Wraps compiled code in a function of `require`, `module` and `exports`. Stack traces attribute it to `fileName`.
 *
 * @param globals replace the global variables of the same names
 */
export function moduleFunction(code: string, fileName: string, globals: object): unknown {
  return compileFunction(code, ['require', 'module', 'exports'], { filename: fileName, contextExtensions: [globals] });
}

/** The imports of values. The compiler removes the imports that are used only as types. */
export function namedImports(path: string, source: string): readonly NamedImport[] {
  const { body } = loadCompiler().parseSync(compile(path, source, 'es6'));
  return body.flatMap((statement) => {
    if (statement.type !== 'ImportDeclaration') return [];
    const names = statement.specifiers.flatMap((each) =>
      each.type === 'ImportSpecifier' ? (each.imported ?? each.local).value : [],
    );
    return { module: statement.source.value, names };
  });
}

/** The file of a module of TypeKV or Node; `undefined` if there is no such module. */
export function resolveModule(name: string): string | undefined {
  try {
    return require.resolve(name);
  } catch {
    return undefined;
  }
}

export function requireModule(name: string): unknown {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require(name);
}

function compile(path: string, source: string, type: 'commonjs' | 'es6'): string {
  return loadCompiler().transformSync(source, {
    jsc: { parser: { syntax: 'typescript' }, target: 'esnext', keepClassNames: true },
    module: { type },
    filename: path,
    sourceMaps: 'inline',
    swcrc: false,
    configFile: false,
  }).code;
}
