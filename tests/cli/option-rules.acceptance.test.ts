/**
 * Goal: each option of each command has a rule, and the parser refuses an option where its rule says that it has no
 * effect. Method: parse command lines with the real options and rules, and with an action that only records its flags.
 *
 * No command runs here, so this file does not show that an accepted option has its effect.
 * `kv-options.product.test.ts` shows that for `kv`, and `teach/class/jobs/class-options.test.ts` for the
 * options of a grade.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { COMMANDS, type CommandFile, fileOf, loadCommand } from '#cli/commands';
import { DOCUMENTS } from '#cli/docs/navigation';
import { EXIT } from '#cli/exit-codes';
import { makeProgram } from '#cli/program';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { select } from '#grader/run/plan/plan';
import { folderForFile } from '#harness/testing/fixtures';
import { writeClusterFile } from '#server/directory/cluster-file';

const folder = folderForFile();
const replay = join(folder, 'run.replay.json');
beforeAll(() => {
  writeFileSync(replay, JSON.stringify({ schema: 1, test: 'lab1/delete', seed: 3, variation: {} }));
  writeClusterFile(folder, { addresses: new Map([[1, '127.0.0.1:1']]), initialized: new Set() });
});

/** @returns the flags that the action gets. In `line`, DIR is the directory of a cluster, and FILE is a replay file */
async function parse(line: string, load = loadCommand): Promise<object | undefined> {
  const words = line.match(/"[^"]*"|\S+/g)!.map((word) => ({ DIR: folder, FILE: replay })[word] ?? word);
  let flags: object | undefined;
  const recording = (name: string): CommandFile => ({
    ...load(name),
    define(command) {
      load(name).define(command);
      return () => {
        flags = command.opts();
        return EXIT.pass;
      };
    },
  });
  await makeProgram(() => undefined, [words[0]!], recording).parseAsync(words, { from: 'user' });
  return flags;
}

test.each([...Object.keys(COMMANDS).map((name) => fileOf(name)), fileOf('bench', 'students')])(
  '%s has exactly one rule for each of its options',
  (file) => {
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const loaded = require(file) as CommandFile;
    const { options } = makeProgram(
      () => undefined,
      ['grade'],
      () => loaded,
    ).commands.find((each) => each.name() === 'grade')!;
    const names = new Set(options.map((option) => option.attributeName()));
    expect(Object.keys(loaded.optionRules ?? {}).sort()).toEqual([...names].sort());
  },
);

test('a new option without a rule is refused', async () => {
  const parts = loadCommand('parts');
  const load = (): CommandFile => ({ ...parts, define: (command) => parts.define(command.option('--new')) });
  await expect(parse('parts --new', load)).rejects.toThrow('--new has no effect on parts.');
});

// In each line, the last option is the one without an effect.
test.each([
  'kv txn --cf lock',
  'kv shell --prefix a',
  'kv export --cf default',
  'kv export --limit 1',
  'kv import --prefix a',
  'kv put a 1 --skip 1',
  'kv get a --address 127.0.0.1:2 --directory DIR',
  'kv get a --directory DIR --ca ca.pem',
  'sql --cert a.pem',
  'sql --memory --directory DIR',
  'sql --memory --address 127.0.0.1:2',
  'sql --address 127.0.0.1:2 --directory DIR',
  'changefeed --copy-to other --resolved',
  'cluster --json',
  'cluster stop --json',
  'cluster status --stores 3',
  'cluster join 127.0.0.1:1 --replicas 3',
  'cluster --listen 127.0.0.1:1 --base-port 2',
  'serve --engine mem --dir data',
  'grade --seed 1 --seeds 2',
  'grade --seed 1 --seed-base 2',
  'grade --replay FILE --seed 4',
  'grade --seed 1 --in-process --workers 2',
  'debug lab2b --clients 1',
  'debug lab2b --stores 3 --test crash',
  'debug --replay FILE --seed 4',
  'docs --check --output site',
  'parts --check --json',
  'soak --part lab1 --queue redis://127.0.0.1 --workers 2',
  'class a --queue redis://127.0.0.1 --minutes 2',
  'class a --queue-password-file password',
  'soak lab1 --queue-password-file password',
  'exam a --queue-password-file password',
  'class a --require-sandbox --allow-no-sandbox',
  'exam a --require-sandbox --allow-no-sandbox',
  'exam --practice --allow-no-sandbox',
  'worker --queue redis://127.0.0.1 --require-sandbox --allow-no-sandbox',
  'class a --course course.yml --confirm ada=0',
  'gradescope --out a.zip --assignment a',
  'docs --with-solutions --without-solutions',
  'pack --out a.tgz --with-solutions --reveal lab1',
  'pack --out a.tgz --with-solutions --without-solutions',
  'lab new gossip --seeds 2',
  'bench --only cluster --histories a',
  'stubs --check --force',
  'zoo --rebase --workers 2',
  'zoo --half tuning',
  'zoo --explanations --solution labs',
])('%s is refused by name', async (line) => {
  await expect(parse(line)).rejects.toThrow(`${line.match(/--\S+/g)!.at(-1)} has no effect `);
});

test.each([
  'kv txn --cf default --timeout 1',
  'kv shell --address 127.0.0.1:2 --directory DIR',
  'changefeed --copy-to other --skip-copies',
  'cluster --listen 127.0.0.1:1 --base-port 1',
  'grade --seed 1 --seeds 1 --seed-base 1 --in-process --workers 1 --fresh --no-type-check',
  'grade --replay FILE --seed 3',
  'class a --dry-run --out results --seeds 2',
  'worker --queue redis://127.0.0.1 --require-sandbox',
  'pack --out a.tgz --without-solutions --reveal lab1',
])('the rules accept %s', async (line) => {
  expect(await parse(line)).toBeDefined();
});

test('--test with --replay must select the test of the file', () => {
  expect(select({ parts: [], replay, test: 'delete' }, EDITION).tests).toHaveLength(1);
  expect(() => select({ parts: [], replay, test: 'put-then-get' }, EDITION)).toThrow(
    '--test does not select lab1/delete',
  );
});

test.each(['kv', 'sql', 'changefeed'])('the action of %s gets no address if a directory is given', async (name) => {
  process.env = { TYPEKV_ADDRESS: '127.0.0.1:2' };
  expect(await parse(name)).toMatchObject({ address: '127.0.0.1:2' });
  expect(await parse(`${name} --directory DIR`)).toMatchObject({ address: undefined });
  expect(await parse(`${name} --directory DIR --address localhost:1`)).toMatchObject({ address: undefined });
});

test('no rule refuses a command of the pages', async () => {
  const pages = DOCUMENTS.map((file) => readFileSync(join(PROJECT_ROOT, file), 'utf8').replaceAll('\\\n', ' '));
  const lines = pages.flatMap((page) =>
    [...page.matchAll(/^\$ npx typekv (\w[^<>|&#\n]*)/gm)].map(([, line]) => line!),
  );
  const errors: string[] = [];
  for (const line of lines) await parse(line).catch((error: Error) => errors.push(`${line}: ${error.message}`));
  expect(lines.length).toBeGreaterThan(100);
  expect(errors.filter((error) => error.includes('has no effect'))).toEqual([]);
});
