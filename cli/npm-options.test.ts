/**
 * Goal: options that npm keeps for itself are reported, and nothing else is.
 * Method: imitate the environment variables that npm 11 gives a script.
 */
import { refuseSwallowedOptions } from './npm-options';
import { makeProgram } from './program';

function refuse(line: string, environment: Readonly<Record<string, string>>): readonly string[] {
  const words = line.split(' ');
  const command = makeProgram(() => undefined, [words[0]!]).commands.find(
    (candidate) => candidate.name() === words[0],
  )!;
  const warnings: string[] = [];
  refuseSwallowedOptions(command, words, { npm_lifecycle_event: words[0]!, ...environment }, (text) =>
    warnings.push(text),
  );
  return warnings;
}

/** The variables of options whose values npm has left among the words. */
function taken(...names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [`npm_config_${name}`, 'true']));
}

test('a switch that may also be a setting of npm gets a warning with the command', () =>
  expect(refuse('parts', taken('json'))).toEqual([expect.stringContaining('Run:\nnpx typekv parts --json')]));

test.each([
  ['grade lab1 7', { npm_config_seed: 'true' }, 'npm took --seed as its own option'],
  ['grade lab1', { npm_config_seed: '7' }, 'npm took --seed as its own option'],
  ['grade lab1 5', { npm_config_seed_base: 'true' }, 'npm took --seed-base as its own option'],
  ['grade lab1', { npm_config_watch: 'true' }, 'npm took --watch as its own option'],
  ['grade lab1 7 --watch', { npm_config_seed: 'true' }, 'Run:\nnpx typekv grade lab1 --watch --seed 7'],
  [
    'soak lab1 2',
    { npm_config_part: 'true', npm_config_minutes: 'true' },
    'npm took --part and --minutes as its own options and did not pass them on',
  ],
  ['zoo lab1', { npm_config_quick: 'true' }, 'Run:\nnpx typekv zoo lab1 --quick'],
  ['grade 7 lab1', { npm_config_seed: 'true' }, 'npx typekv grade lab1 --seed 7'],
  ['grade lab1', { npm_config_test: 'a get' }, "npx typekv grade lab1 --test 'a get'"],
  ['grade lab2b lab2a', { npm_config_assume: 'true' }, 'npx typekv grade lab2b --assume lab2a'],
  ['grade lab1 7 scan', { npm_config_seed: 'true', npm_config_test: 'true' }, 'grade lab1 --seed 7 --test scan'],
  ['grade lab1 scan 7', { npm_config_test: 'true', npm_config_seed: 'true' }, 'grade lab1 --test scan --seed 7'],
  ['grade lab1 scan 7', taken('seed', 'test'), 'Run:\nnpx typekv grade lab1 --test scan --seed 7'],
  ['grade scan labs', taken('solution', 'test'), 'Run:\nnpx typekv grade --test scan --solution labs'],
  ['grade 1 1', taken('seed', 'workers'), 'Run:\nnpx typekv grade --seed 1 --workers 1'],
  [
    'grade 3 1',
    taken('seed', 'workers'),
    'meant:\nnpx typekv grade --seed 3 --workers 1\nnpx typekv grade --workers 3 --seed 1',
  ],
  ['grade', taken('seed'), 'Type the command again, and begin it with: npx typekv grade'],
  ['grade lab1', { npm_config_type_check: '' }, 'Run:\nnpx typekv grade lab1 --no-type-check'],
  ['grade lab1 a b', { npm_config_test: 'true\n\ntrue' }, 'Run:\nnpx typekv grade lab1 --test a --test b'],
  ['grade lab1 a', { npm_config_test: 'true\n\nb' }, 'Run:\nnpx typekv grade lab1 --test a --test b'],
  ['grade lab1 out.json 7', taken('seed', 'json'), 'Run:\nnpx typekv grade lab1 --json out.json --seed 7'],
  ['grade lab1 7', taken('seed', 'json'), 'Run:\nnpx typekv grade lab1 --seed 7'],
  ['serve mem', taken('engine_strict'), 'Run:\nnpx typekv serve --engine mem'],
  ['kv data get a', taken('directory'), '\nnpx typekv kv get a --directory data'],
  [
    'docs start',
    { npm_config_open: '', npm_lifecycle_event: 'start', npm_lifecycle_script: 'node typekv docs start' },
    'Run:\nnpx typekv docs start --no-open',
  ],
])('%s with %j: %s', (line, environment, message) => {
  expect(() => refuse(line, environment)).toThrow(message);
});

test.each([
  ['options after --', 'grade lab1 --seed 7', {}],
  ['an option that npm passed on as well', 'grade lab1 --seed 7', { npm_config_seed: '7' }],
  ['json=true in .npmrc', 'grade lab1', { npm_config_json: 'true' }],
  ['force=true in .npmrc', 'stubs', { npm_config_force: 'true' }],
  ['options of other commands', 'grade lab1', { npm_config_quick: 'true' }],
  ['options of npm', 'grade lab1', { npm_config_loglevel: 'silent' }],
  ['npx', 'grade lab1', { npm_config_seed: '7', npm_lifecycle_event: 'npx' }],
])('no error for %s', (_, line, environment) => {
  expect(() => refuse(line, environment as Readonly<Record<string, string>>)).not.toThrow();
});
