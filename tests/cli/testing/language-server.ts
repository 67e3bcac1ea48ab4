import { fork } from 'node:child_process';
import { on } from 'node:events';
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

import type ts from 'typescript';

import { withSlashes } from '#server/system/paths';

/** TypeScript's language server, with the settings of VS Code, in a student's project. */
export class LanguageServer {
  private readonly server = fork(require.resolve('typescript/lib/tsserver.js'), [
    '--useNodeIpc',
    '--disableAutomaticTypingAcquisition',
  ]);

  constructor(private readonly project: string) {}

  close(): void {
    this.server.kill();
  }

  /** The errors of a file of the project, if it had this text. Each begins with its line. */
  async errors(path: string, text: string): Promise<string[]> {
    const file = await this.open(path, text);
    const found = await this.ask<ts.server.protocol.Diagnostic[]>('semanticDiagnosticsSync', { file });
    return found.map(({ start, text: message }) => `${start.line}: ${message}`);
  }

  /** The modules from which the editor offers to import a name into a file. */
  async suggestedImports(path: string): Promise<string[]> {
    const settings = JSON.parse(readFileSync(join(this.project, '.vscode', 'settings.json'), 'utf8')) as object;
    const own = Object.entries(settings).map(([name, value]) => [name.replace('typescript.preferences.', ''), value]);
    const defaults = {
      includeCompletionsForModuleExports: true,
      allowIncompleteCompletions: true,
      includePackageJsonAutoImports: 'auto',
    };
    await this.ask('configure', { preferences: { ...defaults, ...Object.fromEntries(own) } });
    const position = { file: await this.open(path, 'export {};\n'), line: 2, offset: 1 };
    const { entries } = await this.ask<ts.server.protocol.CompletionInfo>('completionInfo', position);
    return [...new Set(entries.flatMap(({ source }) => source ?? []))].sort();
  }

  /**
   * The files of the project to which a click leads, each once.
   * @param word the click is on its first occurrence in the file
   */
  async targets(click: 'definition' | 'implementation' | 'references', path: string, word: string): Promise<string[]> {
    const text = readFileSync(join(this.project, path), 'utf8');
    const lines = text.slice(0, text.indexOf(word)).split('\n');
    const position = { file: await this.open(path, text), line: lines.length, offset: lines.at(-1)!.length + 1 };
    type Spans = readonly ts.server.protocol.FileSpan[];
    const found = await this.ask<Spans | { refs: Spans }>(click, position);
    const files = ('refs' in found ? found.refs : found).map(({ file }) => withSlashes(relative(this.project, file)));
    return [...new Set(files)].sort();
  }

  private async open(path: string, fileContent: string): Promise<string> {
    const file = join(this.project, path);
    await this.ask('updateOpen', { openFiles: [{ file, fileContent, projectRootPath: this.project }] });
    return file;
  }

  private async ask<Body>(command: string, parameters: object): Promise<Body> {
    this.server.send({ seq: 0, type: 'request', command, arguments: parameters });
    for await (const [answer] of on(this.server, 'message', { close: ['exit'] })) {
      const { type, success, message, body } = answer as ts.server.protocol.Response;
      if (type !== 'response') continue;
      if (!success) throw new Error(message);
      return body as Body;
    }
    throw new Error('The language server has ended.');
  }
}
