/** The scripts and their outcomes on etcd's raft, so that a test needs neither Go nor etcd. `record.ts` writes them. */
export const RECORDED_FILE = 'recorded-scripts.txt.gz';

/**
 * The first line names the version of etcd. Then there are commands, each followed by its outcome: lines that begin
 * with a hyphen.
 */
export function splitScripts(text: string): readonly (readonly string[])[] {
  const scripts = text.trimEnd().split(/^(?=group )/m);
  return scripts.slice(1).map((script) => script.trimEnd().split('\n'));
}

export function isCommand(line: string): boolean {
  return !line.startsWith('- ');
}
