/** `npm run record:sql [FILE …]`: writes the answers of real servers into golden scripts. Default: into all of them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { withMemoryServer } from './memory-server';
import { MARIADB, MYSQL, withRealServer } from './real-servers';
import { runScript } from './run-script';
import { SCRIPTS, type Tag, printScript, readScript, scriptNames } from './script';

async function record(port: number, path: string): Promise<void> {
  const blocks = readScript(path);
  const common = blocks.map((block) => ({
    ...block,
    statements: block.statements.filter(({ tags }) => !tags.has('typekv') && !tags.has('mysql')),
  }));
  const has = (tag: Tag): boolean => blocks.some(({ statements }) => statements.some(({ tags }) => tags.has(tag)));
  const own = has('typekv') ? await withMemoryServer((ownPort) => runScript(ownPort, blocks)) : [];
  const ofMySql = has('mysql') ? await withRealServer(MYSQL, (at) => runScript(at, blocks, MYSQL.collation)) : [];
  const others = await runScript(port, common);
  const recorded = blocks.map((block, i) => {
    const outputs = block.statements.map(({ tags }, j) => {
      if (tags.has('typekv')) return own[i]![j];
      return tags.has('mysql') ? ofMySql[i]![j] : others[i]!.shift();
    });
    return { ...block, output: outputs.join('\n') };
  });
  writeFileSync(path, printScript(recorded));
}

async function main(files: readonly string[]): Promise<void> {
  const paths = files.length > 0 ? files : scriptNames().map((name) => join(SCRIPTS, name));
  await withRealServer(MARIADB, async (port) => {
    for (const path of paths) await record(port, path);
  });
}

void main(process.argv.slice(2));
