/** Separates a command from its transcript. */
const LINE = '----';

/**
 * Runs a script, and returns the script with the output of its commands filled in.
 *
 * A script consists of paragraphs. Lines that begin with `#` are comments. A paragraph may have commands, one per line,
 * followed by a line `----` and the commands' output. Each run replaces that output, so a file stays the same unless
 * the behavior changed (like etcd's testdata).
 *
 * @param run runs one command, and returns its effects as non-empty lines
 */
export function transcribe(script: string, run: (command: string) => readonly string[]): string {
  const paragraphs = script.trim().split(/\n{2,}/);
  return `${paragraphs.map((paragraph) => transcribeParagraph(paragraph, run)).join('\n\n')}\n`;
}

function transcribeParagraph(paragraph: string, run: (command: string) => readonly string[]): string {
  const lines = paragraph.split('\n');
  const end = lines.indexOf(LINE);
  const head = end < 0 ? lines : lines.slice(0, end);
  const commands = head.filter((line) => !line.startsWith('#'));
  if (commands.length === 0) return paragraph;
  const transcript = commands.flatMap(run);
  return [...head, LINE, ...(transcript.length > 0 ? transcript : ['nothing happens'])].join('\n');
}
