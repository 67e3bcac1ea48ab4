/** Generates the sections of `docs/kit.md`: one per module, with its import line and its exports. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';

import { type Declaration, readModule } from './declarations';

/** One import statement of the reference. */
export interface KitImport {
  /** The folder of the importing part: `lab2a`. */
  readonly folder: string;
  /** The module's path in `kit/`: `raft/state`. */
  readonly module: string;
  readonly names: readonly string[];
}

/** What the reference imports from the kit. This includes all that the stubs import, except `NotImplemented`. */
export function kitImports(): KitImport[] {
  const files = treeFiles(PROJECT_ROOT, 'reference').filter((file) => /(?<!\.test|\.bench)\.ts$/.test(file));
  return files.flatMap((file) =>
    [...readFileSync(join(PROJECT_ROOT, file), 'utf8').matchAll(/\{([^{}]*)\} from '#kit\/(.*)'/g)].map(
      ([, names, module]) => ({ folder: file.split('/')[1]!, module: module!, names: names!.match(/\w+/g) ?? [] }),
    ),
  );
}

/**
 * The Markdown of the generated block `kit MODULE…`.
 * @returns `undefined` in a checkout without the reference, which cannot tell which parts use a module
 */
export function kitSections(modules: readonly string[]): string | undefined {
  if (!existsSync(join(PROJECT_ROOT, 'reference'))) return undefined;
  const imports = kitImports();
  return modules
    .map((name) =>
      section(
        name,
        imports.filter(({ module }) => module === name),
      ),
    )
    .join('\n\n');
}

function section(name: string, imports: readonly KitImport[]): string {
  const module = readModule(name);
  // The protocol has many messages that only given code uses.
  const exports = name.startsWith('wire/') ? reachable(module.exports, imports) : module.exports;
  const parts = PART_FOLDERS.filter((part) => imports.some(({ folder }) => folder === part));
  const usedIn = parts.length === 0 ? '' : `Used in ${parts.join(', ')}. `;
  const paragraphs = [
    `### #kit/${name}`,
    prose(module.doc),
    `${usedIn}Source: [kit/${name}.ts](../kit/${name}.ts).`,
    `\`\`\`ts\n${importLine(name, exports)}\n\`\`\``,
    ...exports.map(entry),
  ];
  return paragraphs.filter((paragraph) => paragraph !== '').join('\n\n');
}

/** The messages that are imported, with their responses and the types of their fields. */
function reachable(exports: readonly Declaration[], imports: readonly KitImport[]): readonly Declaration[] {
  const names = new Set(imports.flatMap((each) => each.names));
  // A loop over a set also visits the elements that are added meanwhile.
  for (const name of names) {
    names.add(name.replace(/Request$/, 'Response'));
    for (const { signature } of exports.find((each) => each.name === name)?.members ?? [])
      for (const word of signature.match(/(?<=: )\w+/g) ?? []) names.add(word);
  }
  return exports.filter(({ name }) => names.has(name));
}

const COLUMNS = 76;

function importLine(module: string, exports: readonly Declaration[]): string {
  const isType = exports.every((each) => each.isType);
  const names = new Set(exports.map((each) => (each.isType && !isType ? `type ${each.name}` : each.name)));
  const [first, last] = [isType ? 'import type {' : 'import {', `} from '#kit/${module}';`];
  const line = `${first} ${[...names].join(', ')} ${last}`;
  if (line.length <= COLUMNS) return line;
  const rows = `${[...names].join(', ')},`.match(new RegExp(`\\S.{0,${COLUMNS - 4}},`, 'g'))!;
  return [first, ...rows.map((row) => `  ${row}`), last].join('\n');
}

function entry({ signature, doc, members }: Declaration): string {
  const head = [`**${code(signature)}**`, prose(doc)].join('\\\n').replace(/\\\n$/, '');
  return members.length === 0 ? head : `${head}\n\n${members.map(item).join('\n')}`;
}

function item({ signature, doc }: Declaration): string {
  const text = doc === '' ? code(signature) : `${code(signature)} — ${prose(doc)}`;
  return `- ${text.replace(/\n(?=.)/g, '\n  ')}`;
}

function code(text: string): string {
  return text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``;
}

/** A doc comment as Markdown: its tags become sentences. */
function prose(doc: string): string {
  const [text = '', ...tags] = ` ${doc}`.split(/\s+(?=@(?:param|returns|throws) )/);
  const sentences = tags.map((tag) =>
    tag
      .replace(/^@param (\w+)/, '`$1`:')
      .replace(/^@returns/, 'Returns')
      .replace(/^@throws/, 'Throws')
      .replace(/\n +/g, '\n')
      .replace(/(?<!\.)$/, '.'),
  );
  return [text, ...sentences].join('\n').trim();
}
