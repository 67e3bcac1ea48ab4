'use strict';

const tseslint = require('typescript-eslint');
const typekv = require('./tools/lint');

/**
 * Files that are not linted: generated files, packages, earlier releases, and the cheating solutions that test the
 * grader.
 */
const IGNORED = [
  'tests/grader/cheats/',
  'releases/*/',
  '**/node_modules/',
  '**/gen/',
  'site/',
  'dist/',
  'reports/',
  '.cache/',
  'coverage/',
];

const TESTS = ['**/*.test.ts', '**/*.bench.ts'];

/** Code that runs in the simulation: it reaches time, randomness, disk and network through the interfaces of kit. */
const SIMULATED = [
  'kit/**/*.ts',
  'reference/**/*.ts',
  'labs/**/*.ts',
  'cluster/**/*.ts',
  'sql/**/*.ts',
  'harness/**/*.ts',
  'tests/harness/**/*.ts',
];

/** The files that implement a runtime. They may use the API of Node. */
const RUNTIMES = [
  'kit/engines/level-engine.ts',
  'kit/engines/level-files/**',
  'kit/engines/make-folder.ts',
  'cluster/client/transactions/testing/virtual-clock.ts',
  'sql/server.ts',
  'sql/protocol/**',
  'sql/testing/**',
  'harness/workers/**',
  'harness/report/testing/chromium.ts',
  'tests/harness/etcd-raft/record.ts',
  'harness/simulation/yield.ts',
  'harness/scenario/print-object.ts',
];

/** Mistakes that neither the compiler nor the recommended rules of typescript-eslint detect. */
const MISTAKES = {
  eqeqeq: ['error', 'always', { null: 'ignore' }],
  'for-direction': 'error',
  'no-async-promise-executor': 'error',
  'no-case-declarations': 'error',
  'no-cond-assign': 'error',
  'no-constant-binary-expression': 'error',
  'no-constant-condition': ['error', { checkLoops: false }],
  'no-control-regex': 'error',
  'no-debugger': 'error',
  'no-dupe-else-if': 'error',
  'no-duplicate-case': 'error',
  'no-empty': 'error',
  'no-empty-character-class': 'error',
  'no-ex-assign': 'error',
  'no-fallthrough': 'error',
  'no-loss-of-precision': 'error',
  'no-prototype-builtins': 'error',
  'no-self-assign': 'error',
  'no-self-compare': 'error',
  'no-sparse-arrays': 'error',
  'no-template-curly-in-string': 'error',
  'no-unreachable-loop': 'error',
  'no-unsafe-finally': 'error',
  'no-useless-escape': 'error',
  'no-var': 'error',
  'prefer-const': 'error',
  'require-yield': 'error',
  'use-isnan': 'error',
  'valid-typeof': 'error',
};

/**
 * Forbids reading a file directly as UTF-8, because users save files in several encodings and with either kind of line
 * ending.
 */
const TEXT_FILES = {
  selector:
    ':matches(CallExpression[callee.name=/^readFile(Sync)?$/], ' +
    'CallExpression[callee.property.name=/^readFile(Sync)?$/]) > Literal[value=/^utf-?8$/]',
  message: 'Read text with decodeText(readFileSync(file)) of kit/decode-text.',
};

const UNUSED = {
  argsIgnorePattern: '^_',
  varsIgnorePattern: '^_',
  destructuredArrayIgnorePattern: '^_',
  ignoreRestSiblings: true,
};

const PAGE_GLOBALS = Object.fromEntries(
  ['window', 'document', 'location', 'localStorage', 'matchMedia', 'addEventListener'].map((name) => [
    name,
    'readonly',
  ]),
);

const NODE_GLOBALS = Object.fromEntries(
  [
    '__dirname',
    '__filename',
    'process',
    'console',
    'Buffer',
    'URL',
    'performance',
    'setTimeout',
    'clearTimeout',
    'setImmediate',
    'setInterval',
    'clearInterval',
  ].map((name) => [name, 'readonly']),
);

/** The rules that need types are in `.oxlintrc.json`: the native linter needs a tenth of the time for them. */
module.exports = [
  { ignores: IGNORED },
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  ...tseslint.configs.recommended.map((config) => ({ ...config, files: ['**/*.ts'] })),
  {
    files: ['**/*.ts'],
    plugins: { typekv },
    rules: {
      ...MISTAKES,
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      // An empty interface gives a derived type its own name in the messages of the compiler.
      '@typescript-eslint/no-empty-object-type': ['error', { allowInterfaces: 'with-single-extends' }],
      '@typescript-eslint/no-import-type-side-effects': 'error',
      '@typescript-eslint/no-unused-vars': ['error', UNUSED],
      'typekv/layout': 'error',
    },
  },
  { files: SIMULATED, ignores: [...TESTS, ...RUNTIMES], rules: { 'typekv/no-node-api': 'error' } },
  { files: ['kit/engines/mem-tree.ts'], rules: { 'typekv/no-node-api': ['error', { allow: ['Buffer'] }] } },
  // This file uses `Date` only for calendar arithmetic, and never reads the clock.
  { files: ['sql/values/dates.ts'], rules: { 'typekv/no-node-api': ['error', { allow: ['Date'] }] } },
  // RAND() and UUID() use the Web Crypto API, which browsers have, too.
  {
    files: ['sql/expressions/functions/call-function.ts'],
    rules: { 'typekv/no-node-api': ['error', { allow: ['crypto'] }] },
  },
  { files: ['**/*.ts'], ignores: TESTS, rules: { 'no-restricted-syntax': ['error', TEXT_FILES] } },
  { files: ['reference/**/*.ts'], ignores: TESTS, rules: { 'typekv/reference-shape': 'error' } },
  {
    // A stub does not use its arguments yet, and a generator does not yield yet.
    files: ['labs/**/*.ts'],
    rules: { '@typescript-eslint/no-unused-vars': ['error', { ...UNUSED, args: 'none' }], 'require-yield': 'off' },
  },
  {
    files: ['*.js', 'harness/typescript/*.js', 'tools/**/*.js', 'typekv'],
    languageOptions: { sourceType: 'commonjs', globals: NODE_GLOBALS },
    plugins: { typekv },
    rules: { ...MISTAKES, 'no-undef': 'error', 'no-unused-vars': ['error', UNUSED], 'typekv/layout': 'error' },
  },
  { files: ['tools/site/assets/*.js'], languageOptions: { sourceType: 'script', globals: PAGE_GLOBALS } },
];
