/**
 * Loads modules of TypeKV, and records each file that they are made of or look at.
 *
 * It loads an import only when the importer first uses it. A table needs the titles of the tests and the options of the
 * commands, but not the code that runs them. So most of that code is neither compiled nor an input of the table.
 */
import fs from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, resolve, sep } from 'node:path';
import { compileFunction } from 'node:vm';

import type { BuildInputs } from '#harness/typescript/build-inputs';
import { loadCompiler } from '#harness/typescript/load-compiler';

const OPTIONS = {
  jsc: { parser: { syntax: 'typescript' }, target: 'esnext', keepClassNames: true },
  module: { type: 'commonjs', ignoreDynamic: true, lazy: { patterns: ['.'] } },
  swcrc: false,
  configFile: false,
} as const;

const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];

export class TracingLoader {
  private readonly modules = new Map<string, { exports: unknown }>();

  constructor(private readonly inputs: BuildInputs) {
    inputs.add(__filename);
  }

  /** @param file an absolute path */
  load(file: string): unknown {
    const known = this.modules.get(file);
    if (known !== undefined) return known.exports;
    this.inputs.add(file);
    const source = fs.readFileSync(file, 'utf8');
    const module = { exports: file.endsWith('.json') ? (JSON.parse(source) as unknown) : {} };
    this.modules.set(file, module);
    if (file.endsWith('.json')) return module.exports;
    const options = { ...OPTIONS, filename: file } as object;
    const code = file.endsWith('.ts') ? loadCompiler().transformSync(source, options).code : source;
    const run = compileFunction(code, PARAMETERS, { filename: file }) as (...parameters: unknown[]) => void;
    run(module.exports, this.requireFor(file), module, file, dirname(file));
    return module.exports;
  }

  private requireFor(importer: string): unknown {
    const plain = createRequire(importer);
    const traced = (name: string): unknown => {
      if (name === 'node:fs') return this.tracedFileSystem;
      const file = plain.resolve(name);
      // `BuildInputs` notices a change of the installed packages.
      return isBuiltin(name) || file.includes(`${sep}node_modules${sep}`) ? plain(name) : this.load(file);
    };
    return Object.assign(traced, plain);
  }

  /** Each function of `node:fs` that takes a path takes it first. */
  private readonly tracedFileSystem = new Proxy(fs, {
    get: (target, name): unknown => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (path: unknown, ...others: unknown[]): unknown => {
        if (typeof path === 'string' && name === 'readdirSync') this.inputs.addTree(resolve(path));
        else if (typeof path === 'string') this.inputs.add(resolve(path));
        return member(path, ...others) as unknown;
      };
    },
  });
}
