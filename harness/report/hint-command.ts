/**
 * The command that shows the next hint for a test.
 *
 * @param testId `lab1/scan-bounds`
 * @param replay the replay command, which names the solution if it is not `labs`, the assumed parts, and the
 *   course file
 * @param more `false` for the first hint of the page, which `--more` skips
 */
export function hintCommand(testId: string, replay: string, { more = true } = {}): string {
  const [part, name] = testId.split('/');
  const code = replay.match(/ --(?:course|solution|assume) (?:'[^']*'|"[^"]*"|\S)+/g) ?? [];
  return `npx typekv next ${part} --test ${name}${more ? ' --more' : ''}${code.join('')}`;
}
