import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { plainExports } from '#harness/typescript/plain-exports';
import { absentPart, forbiddenPart } from '#harness/workers/loader/absent-parts';
import { type ModuleFunction, compileModule } from '#harness/workers/loader/compile';
import { CAPABILITY_NAMES, MODULE_PARAMETERS } from '#harness/workers/loader/globals';
import type { ImportResolver, ResolvedImport, ResolverOptions } from '#harness/workers/loader/import-resolver';
import { partOfImport } from '#harness/workers/loader/import-rules';
import { checkCompilerFolder } from '#harness/workers/loader/load-tool';
import { isOfferedNodeModule, nodeModule } from '#harness/workers/loader/node-api/node-modules';
import { readHelperFile, readSolutionFile } from '#harness/workers/loader/solution-files';
import type { SourceLines } from '#harness/workers/loader/source-lines';
import { brokenInstallation } from '#harness/verdict/verdict';

export interface ModuleResolverOptions extends ResolverOptions {
  /**
   * A folder of replacement files, with the same layout as `root`. If a file in one of `ownFolders` also exists here,
   * the loader compiles the replacement instead of the original. Imports and stacks still use the original's path.
   * Default: none.
   */
  readonly overlay?: string | undefined;
  /** Loads the stateless modules that all stores share: `#kit/…`, and the packages that given code uses. */
  readonly requireShared: (name: string) => unknown;
  /** See `plainExports`. It pays only for instances that live long, as in a server. Default: false. */
  readonly hasPlainExports?: boolean;
  /** Compiles each file. Default: `compileModule`. */
  readonly compile?: typeof compileModule | undefined;
}

export interface ModuleText {
  readonly file: string;
  readonly source: string;
  /** The import name of given code, such as `#cluster/raft-node`; `undefined` for a file of the solution. */
  readonly givenName: string | undefined;
  /** See `CompileOptions`. */
  readonly isAssumed: boolean;
}

interface CompiledText extends ModuleText {
  readonly run: ModuleFunction;
  readonly parameters: readonly string[];
}

const PARAMETERS = [...MODULE_PARAMETERS, ...CAPABILITY_NAMES];

/**
 * Finds the code behind an import: the compiled function of a file, or the exports of a module that the host loads.
 * The result is the same for every store, so it is cached.
 */
export class ModuleResolver {
  /** The files that were taken from the overlay so far: `cluster/store/store.ts`. */
  readonly overlaid = new Set<string>();
  /** The compiled files that the solution's author wrote. */
  readonly authored = new Map<string, SourceLines>();
  private readonly compiled = new Map<string, CompiledText>();
  private readonly shared = new Map<ResolvedImport, unknown>();

  constructor(
    private readonly options: ModuleResolverOptions,
    private readonly resolver: ImportResolver,
  ) {}

  /**
   * Loads a shared module and caches it, because Node's module resolution would otherwise be most of the cost of
   * instantiating a store's code. A lab part is loaded this way only if no folder was given for it; see `absentPart`.
   */
  requireShared(resolved: ResolvedImport): unknown {
    if (!this.shared.has(resolved)) this.shared.set(resolved, this.findShared(resolved));
    return this.shared.get(resolved);
  }

  private findShared({ name, isBySolution }: ResolvedImport): unknown {
    if (partOfImport(name) !== undefined)
      return isBySolution ? forbiddenPart(this.resolver.refusalOfPart(name)) : absentPart(name);
    if (isBySolution && isOfferedNodeModule(name)) return nodeModule(name);
    try {
      return this.options.requireShared(name);
    } catch (error) {
      checkCompilerFolder(error);
      if (!isModuleMissing(error)) throw error;
      // A solution may import a kit module that does not exist. That is its own mistake, not an internal error.
      const isMistyped = isBySolution && !existsSync(join(this.options.root, `${name.slice(1)}.ts`));
      throw isMistyped ? error : brokenInstallation(error.message.split('\n', 1)[0]!);
    }
  }

  compile(file: string): CompiledText {
    let compiled = this.compiled.get(file);
    if (compiled === undefined) {
      const home = this.resolver.partOf(file);
      const source = home === undefined ? this.readOutsideOfParts(file) : readSolutionFile(file, home);
      const name = this.resolver.importName(file);
      const { compile = compileModule } = this.options;
      const isGiven = !this.resolver.isOfSolution(file);
      const isAssumed = this.resolver.isAssumed(file);
      const plain = compile({ file, source, parameterNames: PARAMETERS, restricted: !isGiven, isAssumed });
      if (!isGiven && !isAssumed) this.authored.set(file, plain.lines);
      const run = this.options.hasPlainExports === true ? withPlainExports(source, plain.run) : plain.run;
      compiled = { file, source, isAssumed, givenName: isGiven ? name : undefined, run, parameters: plain.parameters };
      this.compiled.set(file, compiled);
    }
    return compiled;
  }

  private readOutsideOfParts(file: string): string {
    const part = this.resolver.nearestPart(file);
    return part === undefined ? this.readGiven(file) : readHelperFile(file, dirname(part));
  }

  private readGiven(file: string): string {
    const { root, overlay } = this.options;
    const path = relative(root, file);
    if (overlay === undefined || !existsSync(join(overlay, path))) return decodeText(readFileSync(file));
    this.overlaid.add(path.split(sep).join('/'));
    return decodeText(readFileSync(join(overlay, path)));
  }
}

function withPlainExports(source: string, run: ModuleFunction): ModuleFunction {
  return (exports, require, module, ...capabilities) => {
    run(exports, require, module, ...capabilities);
    const own = module as { exports: unknown };
    own.exports = plainExports(own.exports, source);
  };
}

function isModuleMissing(error: unknown): error is Error {
  return (error as { code?: unknown } | undefined)?.code === 'MODULE_NOT_FOUND';
}
