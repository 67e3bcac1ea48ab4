/** Goal: each job on GitHub has the programs that its tests need, and no shard is missing. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { parse } from 'yaml';

import { PROJECT_ROOT } from '#grader/root';

interface Job {
  readonly container?: string | { readonly image: string };
  readonly env?: Readonly<Record<string, string>>;
  readonly strategy?: { readonly matrix: { readonly shard?: readonly number[] } };
}

const FOLDER = join(PROJECT_ROOT, '.github', 'workflows');

const JOBS = readdirSync(FOLDER).flatMap((file) => {
  const { jobs } = parse(readFileSync(join(FOLDER, file), 'utf8')) as { jobs: Record<string, Job> };
  return Object.entries(jobs).map(([name, job]) => ({ ...job, name: `${file}: ${name}`, text: JSON.stringify(job) }));
});

const jobsWith = (pattern: RegExp): typeof JOBS => JOBS.filter(({ text }) => pattern.test(text));
const names = (jobs: typeof JOBS): readonly string[] => jobs.map(({ name }) => name);

test('no job runs the slow tests without .ci/run, which installs their programs', () => {
  expect(names(jobsWith(/test:(?:acceptance|browser|nightly)/))).toEqual([]);
});

test("the jobs that need Debian's packages run in a container with Debian 12", () => {
  const images = jobsWith(/\.ci\/run (?:product|windows)/).map(({ container }) =>
    typeof container === 'object' ? container.image : container,
  );
  expect(images).toEqual([expect.stringMatching(/bookworm$/), expect.stringMatching(/bookworm$/)]);
});

test('on Ubuntu, .ci/run gets a browser that is no snap, and bubblewrap may create namespaces', () => {
  const onUbuntu = jobsWith(/\.ci\/run/).filter(({ container }) => container === undefined);
  const prepared = onUbuntu.filter(({ env, text }) => env?.['CHROMIUM'] && text.includes('unprivileged_userns=0'));
  expect(names(prepared)).toEqual(names(onUbuntu));
});

test('a job with N shards runs each of the shards 1 to N', () => {
  const sharded = jobsWith(/--shard/);
  expect(sharded).not.toEqual([]);
  for (const { name, text, strategy } of sharded) {
    const count = Number(/--shard \$\{\{ matrix\.shard \}\}\/(\d+)/.exec(text)?.[1]);
    expect([name, strategy?.matrix.shard]).toEqual([name, Array.from({ length: count }, (_, i) => i + 1)]);
  }
});
