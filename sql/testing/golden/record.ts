/** `npm run record:sql [FILE …]`: writes MariaDB's answers into golden scripts. Default: into all of them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { withMariaDb } from './mariadb-server';
import { withMemoryServer } from './memory-server';
import { runScript } from './run-script';
import { SCRIPTS, printScript, readScript, scriptNames } from './script';

async function record(port: number, path: string): Promise<void> {
  const blocks = readScript(path);
  const common = blocks.map((block) => ({
    ...block,
    statements: block.statements.filter(({ tags }) => !tags.has('typekv')),
  }));
  const hasOwn = blocks.some(({ statements }, i) => statements.length > common[i]!.statements.length);
  const own = hasOwn ? await withMemoryServer((ownPort) => runScript(ownPort, blocks)) : [];
  const others = await runScript(port, common);
  const recorded = blocks.map((block, i) => {
    const outputs = block.statements.map(({ tags }, j) => (tags.has('typekv') ? own[i]![j] : others[i]!.shift()));
    return { ...block, output: outputs.join('\n') };
  });
  writeFileSync(path, printScript(recorded));
}

async function main(files: readonly string[]): Promise<void> {
  const paths = files.length > 0 ? files : scriptNames().map((name) => join(SCRIPTS, name));
  await withMariaDb(async (port) => {
    for (const path of paths) await record(port, path);
  });
}

void main(process.argv.slice(2));
