import ts from 'typescript';
import type { Files } from '../program/interface';
import type { CompletionName, TextEdit, TypeError, TypeRequests } from './messages';

/** The project's compiler options that affect which errors are reported. */
const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2024,
  lib: ['lib.es2025.d.ts'],
  module: ts.ModuleKind.CommonJS,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  // The files have no package.json, and the compiler would search for one when it describes a name.
  resolvePackageJsonImports: false,
  allowImportingTsExtensions: true,
  noEmit: true,
  strict: true,
  noUncheckedIndexedAccess: true,
  noImplicitOverride: true,
  noFallthroughCasesInSwitch: true,
  isolatedModules: true,
  esModuleInterop: true,
  skipLibCheck: true,
  types: [],
  // These only tell the compiler how to spell an import that it adds. `resolveImport` finds the files.
  paths: { '#kit/*': ['./kit/*'], '#labs/*': ['./labs/*'] },
};

const PREFERENCES: ts.UserPreferences = {
  includeCompletionsForModuleExports: true,
  allowIncompleteCompletions: true,
  preferTypeOnlyAutoImports: true,
  quotePreference: 'single',
  importModuleSpecifierEnding: 'minimal',
  // Whether a part may import another one depends on the course, so only its own folder and the kit are offered.
  autoImportSpecifierExcludeRegexes: ['^#labs/', '^\\.\\./'],
};

/** The compiler, for files that are in memory. It gets their paths with a leading `/`, which `paths` requires. */
export class TypeService implements TypeRequests {
  private readonly files = new Map<string, string>();
  private readonly versions = new Map<string, number>();
  private readonly service = ts.createLanguageService(this.host());

  /** @param files TypeScript's standard library declarations, and all files that a solution can import */
  constructor(files: Files) {
    this.write(files);
  }

  /** A file without a text is deleted. */
  write(files: Partial<Files>): void {
    for (const [path, text] of Object.entries(files)) {
      if (text === undefined) this.files.delete(`/${path}`);
      else this.files.set(`/${path}`, text);
      this.versions.set(`/${path}`, (this.versions.get(`/${path}`) ?? 0) + 1);
    }
  }

  errors(path: string): readonly TypeError[] {
    const ofSyntax = this.service.getSyntacticDiagnostics(`/${path}`);
    const found = [...ofSyntax, ...this.service.getSemanticDiagnostics(`/${path}`)];
    return found.flatMap(({ file, start = 0, length = 0, messageText, code }, i) => {
      if (file === undefined) return [];
      const { line, character } = file.getLineAndCharacterOfPosition(start);
      const message = `error TS${code}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`;
      return [
        {
          path,
          from: start,
          to: start + length,
          line: line + 1,
          column: character + 1,
          message,
          isSyntax: i < ofSyntax.length,
        },
      ];
    });
  }

  names(path: string, position: number): readonly CompletionName[] {
    const found = this.service.getCompletionsAtPosition(`/${path}`, position, PREFERENCES);
    return (found?.entries ?? []).map(({ name, kind, source, data }) => ({
      label: name,
      type: TYPES[kind] ?? 'variable',
      ...(data !== undefined && { detail: source!, data }),
    }));
  }

  imports(path: string, position: number, { label, detail, data }: CompletionName): readonly TextEdit[] {
    const format = ts.getDefaultFormatCodeSettings('\n');
    const entry = data as ts.CompletionEntryData;
    const details = this.service.getCompletionEntryDetails(
      `/${path}`,
      position,
      label,
      format,
      detail,
      PREFERENCES,
      entry,
    );
    const edits = details?.codeActions?.[0]?.changes.flatMap(({ textChanges }) => textChanges) ?? [];
    return edits.map(({ span, newText }) => ({ from: span.start, to: span.start + span.length, insert: newText }));
  }

  describe(path: string, position: number): string {
    const info = this.service.getQuickInfoAtPosition(`/${path}`, position);
    return info === undefined
      ? ''
      : [info.displayParts, info.documentation].map(ts.displayPartsToString).filter(Boolean).join('\n\n');
  }

  private host(): ts.LanguageServiceHost {
    const { files, versions } = this;
    return {
      getCompilationSettings: () => OPTIONS,
      getScriptFileNames: () => [...files.keys()].filter((path) => /^\/(?:labs|language|kit)\//.test(path)),
      getScriptVersion: (path) => String(versions.get(path) ?? 0),
      getScriptSnapshot: (path) => (files.has(path) ? ts.ScriptSnapshot.fromString(files.get(path)!) : undefined),
      getCurrentDirectory: () => '/',
      getDefaultLibFileName: () => '/lib.es2025.d.ts',
      fileExists: (path) => files.has(path),
      readFile: (path) => files.get(path),
      resolveModuleNameLiterals: (literals, importer) =>
        literals.map(({ text }) => {
          const file = resolveImport(text, importer).find((each) => files.has(each));
          if (file === undefined) return { resolvedModule: undefined };
          return { resolvedModule: { resolvedFileName: file, extension: ts.Extension.Ts } };
        }),
    };
  }
}

/** Maps the compiler's kinds of names to the editor's icons. */
const TYPES: Readonly<Record<string, string>> = {
  [ts.ScriptElementKind.functionElement]: 'function',
  [ts.ScriptElementKind.memberFunctionElement]: 'method',
  [ts.ScriptElementKind.memberVariableElement]: 'property',
  [ts.ScriptElementKind.classElement]: 'class',
  [ts.ScriptElementKind.interfaceElement]: 'interface',
  [ts.ScriptElementKind.typeElement]: 'type',
  [ts.ScriptElementKind.constElement]: 'constant',
  [ts.ScriptElementKind.keyword]: 'keyword',
};

/**
 * The files that an import can name: `#kit/errors` → `/kit/errors.ts`.
 *
 * @param importer the importing file: `/labs/lab1/raw-api.ts`
 * @returns none for a package
 */
function resolveImport(name: string, importer: string): readonly string[] {
  const file = name.startsWith('.') ? new URL(name, `file://${importer}`).pathname : inFolder(name);
  return file === undefined ? [] : [file.replace(/(?:\.[jt]s)?$/, '.ts'), file.replace(/\/?$/, '/index.ts')];
}

function inFolder(name: string): string | undefined {
  if (name.startsWith('typekv/kit/')) return name.slice('typekv'.length);
  return name.startsWith('#') ? `/${name.slice(1)}` : undefined;
}
