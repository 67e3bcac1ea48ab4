/** The scripts and their outcomes on etcd's raft, so that a test needs neither Go nor etcd. `record.ts` writes them. */
export const RECORDED_FILE = 'recorded-scripts.txt.gz';

/**
 * Splits the recorded file into scripts, each a list of lines. The file's first line, which names the version of etcd,
 * is skipped. In a script, each command is followed by its outcome, in lines that begin with a hyphen.
 */
export function splitScripts(text: string): readonly (readonly string[])[] {
  const scripts = text.trimEnd().split(/^(?=group )/m);
  return scripts.slice(1).map((script) => script.trimEnd().split('\n'));
}

export function isCommand(line: string): boolean {
  return !line.startsWith('- ');
}
