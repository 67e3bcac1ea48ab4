/**
 * Asks the compiler what programs can import, and which members they can reach from there.
 *
 * An owner is an export, as a value or as a type: `#kit/engine type Engine`. A name is a path from it. The steps of a
 * path are `.member`, `(0)` for a parameter, `()` for a result, and `=text` for a string literal. For example,
 * `.snapshot () .get` is the method `get` of the result of `snapshot`. Arrays, promises and unions take no step. A path
 * does not contain the names of the types that it passes, so a type that is not exported may be renamed or moved.
 */
import ts from 'typescript';

import { type Names, readJson } from './names';
import type { Module } from './public-modules';

/** The end of a path: the types of a member, a parameter or a result. Overloads and unions give several. */
type Target = readonly ts.Type[];

interface Step {
  readonly name: string;
  /** Absent for a string literal. */
  readonly declaration?: ts.Node;
  readonly target: () => ts.Type | undefined;
}

export class ExportedNames {
  private readonly program: ts.Program;
  private readonly checker: ts.TypeChecker;
  private readonly owners = new Map<string, ts.Type>();

  constructor(root: string, modules: readonly Module[]) {
    this.program = compile(
      root,
      modules.map(({ file }) => file),
    );
    this.checker = this.program.getTypeChecker();
    for (const { name, file, only } of modules)
      for (const symbol of this.exportsIn(file))
        if ((only ?? symbol.name) === symbol.name) this.addOwners(name, symbol);
  }

  /**
   * Lists all members of each owner. Below them, each declaration is listed once, with its shortest path. A path is
   * omitted if a longer one begins with it.
   */
  list(): Names {
    const paths = new Map([...this.owners.keys()].map((owner) => [owner, new Set<string>()]));
    const seen = new Set<ts.Node | undefined>();
    const queue = [...this.owners].map(([owner, type]) => ({ owner, path: '', type }));
    // This is a breadth-first search: the loop also visits what it appends.
    for (const { owner, path, type } of queue) {
      for (const { name, declaration, target } of this.steps(type)) {
        const isNew = declaration === undefined || !seen.has(declaration);
        if (!isNew && path !== '') continue;
        seen.add(declaration);
        const longer = `${path} ${name}`.trimStart();
        paths.get(owner)!.add(longer).delete(path);
        const next = isNew ? target() : undefined;
        if (next !== undefined) queue.push({ owner, path: longer, type: next });
      }
    }
    return Object.fromEntries([...paths].map(([owner, list]) => [owner, [...list].sort()]));
  }

  /** Those of the released owners and paths that exist here. */
  keep(released: Names): Names {
    const owners = Object.keys(released).filter((owner) => this.owners.has(owner));
    return Object.fromEntries(owners.map((owner) => [owner, released[owner]!.filter((path) => this.has(owner, path))]));
  }

  private has(owner: string, path: string): boolean {
    let types: Target = [this.owners.get(owner)!];
    // A string literal is the last step, and may contain spaces.
    for (const name of path.match(/=.*|\S+/g)!) {
      const steps = types.flatMap((type) => this.steps(type)).filter((step) => step.name === name);
      if (steps.length === 0) return false;
      types = steps.flatMap(({ target }) => target() ?? []);
    }
    return true;
  }

  private exportsIn(file: string): readonly ts.Symbol[] {
    const module = this.checker.getSymbolAtLocation(this.program.getSourceFile(file)!);
    return module === undefined ? [] : this.checker.getExportsOfModule(module);
  }

  private addOwners(module: string, exported: ts.Symbol): void {
    const { checker } = this;
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration) ?? false;
    if (symbol.flags & ts.SymbolFlags.Type)
      this.owners.set(`${module} type ${exported.name}`, checker.getDeclaredTypeOfSymbol(symbol));
    if (symbol.flags & ts.SymbolFlags.Value && !isTypeOnly)
      this.owners.set(`${module} value ${exported.name}`, checker.getTypeOfSymbol(symbol));
  }

  /** @param outer the types that contain this one, because a type may contain itself */
  private steps(type: ts.Type, outer: readonly ts.Type[] = []): Step[] {
    if (outer.includes(type)) return [];
    const inside = (types: Target): Step[] => types.flatMap((inner) => this.steps(inner, [...outer, type]));
    if (type.isUnionOrIntersection()) return inside(type.types);
    if (type.isStringLiteral()) return [{ name: `=${type.value}`, target: () => undefined }];
    if (!(type.flags & ts.TypeFlags.Object)) return [];
    const isContainer = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference && !this.isOurs(type.symbol);
    if (isContainer) return inside(this.checker.getTypeArguments(type as ts.TypeReference));
    const values = this.checker.getIndexInfosOfType(type).map((index) => index.type);
    return [...this.members(type), ...this.signatures(type), ...inside(values)];
  }

  private members(type: ts.Type): Step[] {
    return this.checker.getPropertiesOfType(type).flatMap((member) => {
      const declaration = member.declarations?.[0];
      if (declaration === undefined || !this.isOurs(member) || !isPublic(declaration)) return [];
      // The compiler's name of a member such as `[Symbol.iterator]` ends in a counter.
      const name = `.${member.name.replace(/^__(@.*)@\d+$/, '$1').replaceAll(' ', '_')}`;
      return { name, declaration, target: () => this.checker.getTypeOfSymbol(member) };
    });
  }

  private signatures(type: ts.Type): Step[] {
    return [...type.getCallSignatures(), ...type.getConstructSignatures()].flatMap((signature) => {
      const { declaration } = signature;
      if (declaration === undefined || !this.isOurFile(declaration) || !isPublic(declaration)) return [];
      const parameters = signature.parameters.flatMap((parameter, i) => this.parameterSteps(parameter, i));
      // Not the signature itself: a method is the declaration of its member.
      const result = declaration.type ?? declaration.getLastToken()!;
      return [...parameters, { name: '()', declaration: result, target: () => signature.getReturnType() }];
    });
  }

  /** A rest parameter with a tuple type, or with a union of them, stands for several parameters. */
  private parameterSteps(parameter: ts.Symbol, position: number): Step[] {
    // The name identifies the parameter, because that of a constructor may also be the declaration of a member.
    const { name: declaration, dotDotDotToken } = parameter.valueDeclaration as ts.ParameterDeclaration;
    const type = this.checker.getTypeOfSymbol(parameter);
    if (dotDotDotToken === undefined) return [{ name: `(${position})`, declaration, target: () => type }];
    const lists = (type.isUnion() ? type.types : [type]).map((option) =>
      this.checker.isTupleType(option) ? this.checker.getTypeArguments(option as ts.TypeReference) : [option],
    );
    return lists.flatMap((list) =>
      list.map((item, i) => ({ name: `(${position + i})`, declaration, target: () => item })),
    );
  }

  private isOurs(symbol: ts.Symbol | undefined): boolean {
    return symbol?.declarations?.some((declaration) => this.isOurFile(declaration)) ?? false;
  }

  private isOurFile(node: ts.Node): boolean {
    return !node.getSourceFile().isDeclarationFile;
  }
}

/** The program of some files, with the settings of the checkout in `root`. */
export function compile(root: string, files: readonly string[]): ts.Program {
  const { compilerOptions } = readJson<{ compilerOptions: object }>(root, 'tsconfig.json');
  const { options } = ts.convertCompilerOptionsFromJson({ ...compilerOptions, types: [] }, root);
  return ts.createProgram(files, options, quickHost(options));
}

/** Saves time: it parses no doc comments, and no declarations of packages except the compiler's own library. */
function quickHost(options: ts.CompilerOptions): ts.CompilerHost {
  const host = ts.createCompilerHost(options);
  return {
    ...host,
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
    getSourceFile: (file, ...rest) =>
      /node_modules\/(?!typescript\/).*\.d\.[cm]?ts$/.test(file) ? undefined : host.getSourceFile(file, ...rest),
  };
}

function isPublic(declaration: ts.Declaration): boolean {
  const name = ts.getNameOfDeclaration(declaration);
  const isHidden = ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier;
  return !isHidden && !(name !== undefined && ts.isPrivateIdentifier(name));
}
