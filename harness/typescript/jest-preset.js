'use strict';
/**
 * The Jest settings for a student's project, which has TypeKV as a package. Every `#labs/…` import resolves to the
 * student's file, even if the given code imports it. The student's code and the given code share one instance of the
 * kit.
 */
const { existsSync, realpathSync } = require('node:fs');
const { dirname, join, sep } = require('node:path');

const { warnAboutPendingInstall } = require('./pending-install.js');

const ROOT = join(__dirname, '..', '..');

warnAboutPendingInstall(ROOT);

/**
 * A glob for jest's default `rootDir`, the nearest folder with a `package.json`. Each name of the path becomes `*`,
 * so nothing needs escaping. That is exact enough, because jest searches only below its `rootDir`.
 */
function projectGlob() {
  const start = realpathSync.native('.');
  let folder = start;
  while (!existsSync(join(folder, 'package.json')) && dirname(folder) !== folder) folder = dirname(folder);
  const names = (existsSync(join(folder, 'package.json')) ? folder : start).split(sep);
  return names.map((name) => name && '*').join('/');
}

module.exports = {
  testEnvironment: 'node',
  // The second glob is for a `<rootDir>` such as `[CS 451] kv`, which jest misreads in the first. `roots` would hide
  // `graded.test.js` from `npm run test:graded`. macOS writes the binary files `._*`.
  testMatch: ['<rootDir>/labs/**/*.{test,spec}.ts', `${projectGlob()}/labs/**/*.{test,spec}.ts`, '!**/._*'],
  setupFiles: [join(ROOT, 'harness', 'language', 'polyfills.js')],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: {
          parser: { syntax: 'typescript', decorators: true },
          transform: { decoratorVersion: '2023-11' },
          target: 'esnext',
        },
        module: { type: 'commonjs' },
      },
    ],
    // jest cannot require this ES module.
    '/@exodus/bytes/.*\\.js$': ['@swc/jest', { module: { type: 'commonjs' } }],
  },
  // The TypeKV package contains TypeScript files, so jest must transform it. pnpm installs it in
  // node_modules/.pnpm/…/node_modules/typekv/.
  transformIgnorePatterns: ['/node_modules/(?!\\.pnpm/|typekv/|@exodus/bytes/)'],
  moduleFileExtensions: ['ts', 'js', 'json', 'node'],
  resolver: join(__dirname, 'jest-resolver.js'),
  moduleNameMapper: {
    '^typekv/lab$': join(ROOT, 'grader', 'jest', 'lab.ts'),
    '^#labs/(.*?)(?:\\.[jt]s)?$': '<rootDir>/labs/$1',
    '^(?:#|typekv/)(kit|cluster)/(.*?)(?:\\.[jt]s)?$': join(ROOT, '$1', '$2.ts'),
  },
};
