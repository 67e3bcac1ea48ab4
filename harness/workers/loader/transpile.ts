import ts from 'typescript';

const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2022,
  module: ts.ModuleKind.CommonJS,
  moduleDetection: ts.ModuleDetectionKind.Force,
  removeComments: true,
};

/** A function that makes exports throw until they are assigned. It gets the exports and the names. */
const GUARD_EXPORTS = `((exports, ...names) => names.forEach((name) => {
  let isSet = false, value;
  Object.defineProperty(exports, name, {
    get() {
      if (isSet) return value;
      throw new ReferenceError("Cannot access '" + name + "' before initialization");
    },
    set(assigned) { isSet = true; value = assigned; },
  });
}))`;

/**
 * Compiles a solution's file with TypeScript, to code that behaves like that from swc.
 * @param sourceMap the options that choose the kind of source map
 */
export function transpile(source: string, sourceMap: ts.CompilerOptions): ts.TranspileOutput {
  return ts.transpileModule(source, {
    compilerOptions: { ...OPTIONS, ...sourceMap },
    reportDiagnostics: true,
    transformers: { before: [() => withModuleSemantics] },
  });
}

/**
 * Adds two rules of ECMAScript modules that swc follows, and TypeScript's CommonJS does not. Imports run before all
 * other statements. And if an import cycle reads a constant or a class too early, it gets an error, not `undefined`.
 */
function withModuleSemantics(file: ts.SourceFile): ts.SourceFile {
  const { factory } = ts;
  const names = file.statements.flatMap(lexicalExports).map((name) => factory.createStringLiteral(name));
  // The text of an identifier is printed as it is.
  const guard = factory.createCallExpression(factory.createIdentifier(GUARD_EXPORTS), undefined, [
    factory.createIdentifier('exports'),
    ...names,
  ]);
  return factory.updateSourceFile(file, [
    factory.createExpressionStatement(guard),
    ...file.statements.filter(isImport),
    ...file.statements.filter((statement) => !isImport(statement)),
  ]);
}

function isImport(node: ts.Statement): boolean {
  return ts.isImportDeclaration(node) || (ts.isExportDeclaration(node) && node.moduleSpecifier !== undefined);
}

/** The names that a statement defines with `export class`, `export const` or `export let … =`. */
function lexicalExports(node: ts.Statement): readonly string[] {
  const declarations = ts.isVariableStatement(node)
    ? node.declarationList.declarations.filter(
        ({ initializer }) => initializer !== undefined && (node.declarationList.flags & ts.NodeFlags.BlockScoped) !== 0,
      )
    : [node].filter(ts.isClassDeclaration);
  const { Export, Default, Ambient } = ts.ModifierFlags;
  return declarations
    .filter((declaration) => (ts.getCombinedModifierFlags(declaration) & (Export | Default | Ambient)) === Export)
    .flatMap(({ name }) => (name !== undefined && ts.isIdentifier(name) ? [name.text] : []));
}
