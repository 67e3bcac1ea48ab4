/** Goal: every command in the pages exists, with the options and the tests that it names. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { commandsIn } from '#cli/commands';
import { type PageEdition, pageFor, withReference } from '#cli/docs/edition-page';
import { DOCUMENTS, navigationOf } from '#cli/docs/navigation';
import { makeProgram } from '#cli/program';
import { PROJECT_SCRIPTS } from '#cli/project/project-files';
import { EDITION } from '#grader/catalogue/course';
import { CLUSTER_LABS, hasReferenceOf } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';
import { select } from '#grader/run/plan/plan';
import { PART_FOLDERS } from '#kit/parts';
import { buildSite } from '#tools/site/build-site';
import { readDocuments } from '#tools/site/read-documents';
import { sampleCourse } from '#teach/own-tests/testing/sample-course';

const { scripts } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')) as {
  scripts: Record<string, string>;
};

const program = makeProgram(() => undefined);

interface Mention {
  readonly where: string;
  readonly text: string;
}

/** Finds the commands in the pages. Each extends from the program's name to the end of the inline code or the line. */
function mentions(start: RegExp): Mention[] {
  return DOCUMENTS.flatMap((file) =>
    readFileSync(join(PROJECT_ROOT, file), 'utf8')
      .split('\n')
      .flatMap((line, i) => {
        const found = [...line.matchAll(new RegExp(`${start.source}[^\`&|)>]*`, 'g'))];
        return found.map(([text]) => ({ where: `${file}:${i + 1}`, text: text.trim() }));
      }),
  );
}

/** The words of a command, without npm's `--`. */
function words({ text }: Mention): string[] {
  return text.split(/\s+/).filter((word) => word !== '--');
}

/** The mistake in a command of typekv; `undefined` if it is correct. */
function mistake(name: string, rest: readonly string[]): string | undefined {
  const command = program.commands.find((candidate) => candidate.name() === name);
  if (command === undefined)
    return scripts[name]?.startsWith('node typekv ') === true ? undefined : `there is no command ${name}`;
  const unknown = rest.find(
    (word) => word.startsWith('--') && word !== '--help' && !command.options.some((option) => option.long === word),
  );
  if (unknown !== undefined) return `${name} has no option ${unknown}`;
  return name === 'grade' ? mistakeOfTest(rest) : undefined;
}

function mistakeOfTest(rest: readonly string[]): string | undefined {
  const at = rest.indexOf('--test');
  if (at < 0) return undefined;
  const exampleLab = readFileSync(join(PROJECT_ROOT, 'teach', 'labs', 'example', 'tests.ts'), 'utf8');
  const isInExample = [...Object.values(sampleCourse()), exampleLab].some((text) =>
    text.includes(`id: '${rest[at + 1]}'`),
  );
  if (rest.includes('--course') && isInExample) return undefined;
  try {
    // Pass the parts that the command names, because `select` finds the tests of an optional part only if it is named.
    select({ parts: rest.slice(0, at).filter((word) => /^lab\d\w*$/.test(word)), test: rest[at + 1]! }, EDITION);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

test('every npm script that is mentioned exists in a checkout or in a project', () => {
  const all = mentions(/npm run (?:-s )?[a-z]/);
  expect(all.length).toBeGreaterThan(5);
  const wrong = all.filter((mention) => !(words(mention)[2]! in { ...scripts, ...PROJECT_SCRIPTS }));
  expect(wrong).toEqual([]);
});

test('npm scripts are mentioned without options, except in a warning, and after -- in the README', () => {
  const ours = mentions(/npm run [a-z]/).filter(
    (mention) => scripts[words(mention)[2]!]?.startsWith('node typekv ') === true,
  );
  expect(ours.map(({ text }) => text).filter((text) => text.includes(' --'))).toEqual([
    'npm run grade lab1 --seed 7',
    'npm run grade lab2b -- --solution reference',
  ]);
});

/** The HTML of the pages for students, without highlighting. */
async function renderedPages(edition: PageEdition): Promise<string[]> {
  const options = { root: PROJECT_ROOT, navigation: navigationOf(edition.kind), highlight: () => undefined, edition };
  const { markdown, published } = await readDocuments(options);
  return published.map(({ tokens }) => markdown.renderer.render(tokens, markdown.options, {}));
}

let open: Promise<string[]> | undefined;
const openPages = (): Promise<string[]> => (open ??= renderedPages({ kind: 'students', reference: undefined }));

describe.each([
  ['no reference', []],
  ['the reference of lab1 and lab2a', ['lab1', 'lab2a']],
  ['the reference of labs 1 to 4', PART_FOLDERS.filter((folder) => folder < 'lab5')],
  ['the whole reference', PART_FOLDERS],
])('the pages of a package with %s', (_, folders) => {
  const edition = { kind: 'students', reference: new Set(folders) } as const;
  const lines = navigationOf('students')
    .flatMap(({ files }) => files)
    .flatMap((file) =>
      pageFor(edition, readFileSync(join(PROJECT_ROOT, file), 'utf8'))
        .split('\n')
        .map((line) => `${file}: ${line}`),
    );

  test('name no command, script or option that only a checkout has', () => {
    const missing = Object.keys(commandsIn('checkout')).filter((name) => !(name in commandsIn('students')));
    const otherScripts = `npm ci|npm run (?!${Object.keys(PROJECT_SCRIPTS).join('|')})`;
    const options = '--selectProjects|--later-stubs|--queue|--check\\b|--without-solutions';
    const ofCheckouts = new RegExp(`${otherScripts}|${options}|npx typekv (?:${missing.join('|')})\\b`);
    expect(lines.length).toBeGreaterThan(5_000);
    expect(lines.filter((line) => ofCheckouts.test(line))).toEqual([]);
  });

  test('recommend the reference of a part only if the package has it', () => {
    const isRefused = (line: string): boolean =>
      [...line.matchAll(/--assume(?: (lab[\w,]+))?/g)].some(([, parts]) =>
        parts === undefined ? folders.length === 0 : !hasReferenceOf(parts.split(','), edition),
      ) ||
      (line.includes('--solution reference') && !hasReferenceOf(CLUSTER_LABS, edition));
    expect(lines.filter(isRefused)).toEqual([]);
  });

  test('are the same whether the passages about the reference are chosen before or after rendering', async () => {
    const late = (await openPages()).map((page) => withReference(edition.reference, page));
    expect(late).toEqual(await renderedPages(edition));
  });

  test('have no broken link, and no condition that is left over', async () => {
    expect(lines.filter((line) => /<!--(?! (?:end )?(?:generated|tile)\b)/.test(line))).toEqual([]);
    expect(await buildSite({ output: undefined, edition })).toBeGreaterThan(100);
  });
});

test('the pages of the package for instructors name no command that only a checkout has', () => {
  const missing = Object.keys(commandsIn('checkout')).filter((name) => !(name in commandsIn('instructors')));
  const ofCheckouts = new RegExp(`--later-stubs|--check\\b|npx typekv (?:${missing.join('|')})\\b`);
  const edition = { kind: 'instructors', reference: new Set(PART_FOLDERS) } as const;
  const files = navigationOf(edition.kind).flatMap((group) => group.files);
  const lines = files.flatMap((file) => pageFor(edition, readFileSync(join(PROJECT_ROOT, file), 'utf8')).split('\n'));
  expect(files).toContain('docs/instructors.md');
  expect(lines.filter((line) => ofCheckouts.test(line))).toEqual([]);
});

test('every call of typekv that is mentioned is correct', () => {
  const calls = mentions(/(?:npx |\.\/)typekv [a-z]/).map(({ where, text }) => ({
    where,
    text: text.replace(/^npx /, './'),
  }));
  expect(calls.length).toBeGreaterThan(10);
  const wrong = calls.map((mention) => ({ ...mention, mistake: mistake(words(mention)[1]!, words(mention).slice(2)) }));
  expect(wrong.filter(({ mistake: what }) => what !== undefined)).toEqual([]);
});
