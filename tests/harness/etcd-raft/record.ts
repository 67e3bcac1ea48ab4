/**
 * Draws scripts, runs them on etcd's raft, and writes `recorded-scripts.txt.gz`. This needs Go, and the source of etcd
 * 3.4 in `GOPATH`. Debian 12 has both as the packages `golang-go` and `golang-etcd-server-dev`:
 *
 *     export GO111MODULE=off GOPATH=/usr/share/gocode
 *     node -C reference -r ./harness/typescript/register.js tests/harness/etcd-raft/record.ts
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { drawScript } from './draw-script';
import { RECORDED_FILE, splitScripts } from './recorded-scripts';

const SCRIPTS = 500;
/**
 * The number of extra scripts to generate. Some scripts hit a bug in etcd 3.4 (see `recorder/group.go`) and must be
 * dropped.
 */
const SPARE = 20;

const drawn = Array.from({ length: SCRIPTS + SPARE }, (_, i) => drawScript(i + 1)).flat();
const input = `${drawn.join('\n')}\n`;
const output = execFileSync('go', ['run', '.'], {
  cwd: join(__dirname, 'recorder'),
  input,
  encoding: 'utf8',
  maxBuffer: 2 ** 30,
});
const usable = splitScripts(output).filter((script) => !script.includes('- unusable'));
const version = output.slice(0, output.indexOf('\n'));
const lines = [version, ...usable.slice(0, SCRIPTS).flat()];
writeFileSync(join(__dirname, RECORDED_FILE), gzipSync(`${lines.join('\n')}\n`, { level: 9 }));
console.log(`${version}: ${Math.min(usable.length, SCRIPTS)} scripts recorded.`);
