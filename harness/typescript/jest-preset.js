'use strict';
/**
 * The Jest settings for a student's project, which has TypeKV as a package. Every `#labs/…` import resolves to the
 * student's file, even if the given code imports it. The student's code and the given code share one instance of the
 * kit.
 */
const { join } = require('node:path');

const ROOT = join(__dirname, '..', '..');

module.exports = {
  testEnvironment: 'node',
  testMatch: ['<rootDir>/labs/**/*.test.ts'],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      { jsc: { parser: { syntax: 'typescript' }, target: 'es2022' }, module: { type: 'commonjs' } },
    ],
  },
  // The TypeKV package contains TypeScript files, so jest must transform it. pnpm installs it in
  // node_modules/.pnpm/…/node_modules/typekv/.
  transformIgnorePatterns: ['/node_modules/(?!\\.pnpm/|typekv/)'],
  moduleFileExtensions: ['ts', 'js', 'json', 'node'],
  moduleNameMapper: {
    '^#labs/(.*)$': '<rootDir>/labs/$1.ts',
    '^#(kit|cluster)/(.*)$': join(ROOT, '$1', '$2.ts'),
  },
};
