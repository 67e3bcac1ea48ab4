/** The text format of golden scripts. `sql/scripts/README.md` describes it. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export const SCRIPTS = join(__dirname, '../../scripts');

const TAGS = ['types', 'id', 'message', 'sorted', 'mysql', 'typekv'] as const;
export type Tag = (typeof TAGS)[number];

export interface Statement {
  /** The name of the connection that sends the statement. */
  readonly connection: string;
  readonly tags: ReadonlySet<Tag>;
  readonly sql: Buffer;
}

export interface Block {
  /** The lines before `---`, with their comments. */
  readonly input: string;
  readonly statements: readonly Statement[];
  /** The lines after `---`. Empty if the block was never recorded. */
  readonly output: string;
}

/** The paths of all scripts, relative to `SCRIPTS`. */
export function scriptNames(): string[] {
  return readdirSync(SCRIPTS, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.txt'))
    .sort();
}

export function readScript(path: string): Block[] {
  return readFileSync(path, 'utf8')
    .trim()
    .split(/\n{2,}/)
    .map((text) => {
      const [input = '', output = ''] = text.split(/\n---(?:\n|$)/, 2);
      return { input, output, statements: statementsIn(input) };
    });
}

export function printScript(blocks: readonly Block[]): string {
  const printed = blocks.map(({ input, statements, output }) =>
    statements.length === 0 ? input : `${input}\n---\n${output}`,
  );
  return `${printed.join('\n\n')}\n`;
}

function statementsIn(input: string): Statement[] {
  const texts = input.replace(/^#.*$/gm, '').split(/;$/m);
  if (texts.pop()!.trim() !== '') throw new Error(`a statement must end with ; at the end of a line:\n${input}`);
  return texts.map((text) => {
    const [, connection = '', tags, sql] = /^(?:([a-z]): )?(?:\[([a-z ]+)\] )?([^]*)$/.exec(text.trim())!;
    return { connection, tags: new Set(tags?.split(' ').map(tagNamed)), sql: bytesOfStatement(sql!) };
  });
}

function tagNamed(name: string): Tag {
  const tag = TAGS.find((known) => known === name);
  if (tag === undefined) throw new Error(`[${name}] is no tag. The tags are: ${TAGS.join(', ')}`);
  return tag;
}

/** Encodes a statement as UTF-8, except that `«89ff»` stands for these bytes. */
function bytesOfStatement(sql: string): Buffer {
  const parts = sql.split(/«((?:[\da-f]{2})+)»/);
  return Buffer.concat(parts.map((part, i) => Buffer.from(part, i % 2 === 0 ? 'utf8' : 'hex')));
}
