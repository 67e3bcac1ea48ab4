/**
 * The position of the first task on a page that names a test: in a command, as in `npx typekv grade lab1 --test scan`,
 * or by its name in code style. A command without `--test` names all tests of its part, if no task names them one by
 * one. A test that no task names comes last.
 *
 * @param id `lab1/scan-bounds`
 */
export function taskOf(page: string, id: string): number {
  const [part, name = ''] = id.split('/');
  const tasks = page.split(/^(?=###? )/m).filter((section) => section.startsWith('### Task '));
  const byName = tasks.findIndex(
    (task) =>
      task.includes(`\`${name}\``) ||
      [...task.matchAll(/^\$ npx typekv grade (\S+) --test (\S+)$/gm)].some(
        ([, graded, text]) => graded === part && id.includes(text!),
      ),
  );
  const named = byName < 0 ? tasks.findIndex((task) => task.includes(`\n$ npx typekv grade ${part}\n`)) : byName;
  return named < 0 ? tasks.length : named;
}
