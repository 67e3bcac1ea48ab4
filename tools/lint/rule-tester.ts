import * as path from 'node:path';

import { RuleTester } from 'oxlint/plugins-dev';

import { rules } from './index';

type RunParameters = Parameters<RuleTester['run']>;

/** Tests one rule with oxlint's rule tester. configuration.acceptance.test.ts runs all rules in the program oxlint. */
export function testRule(name: keyof typeof rules, cases: RunParameters[2]): void {
  // The rules have the types of typescript-eslint, whose interface oxlint implements.
  const rule = rules[name] as unknown as RunParameters[1];
  new RuleTester({ languageOptions: { sourceType: 'module', parserOptions: { lang: 'ts' } } }).run(name, rule, cases);
}

/** The absolute path of a file in this repository; the file need not exist. */
export function inTree(file: string): string {
  return path.join(__dirname, '../..', file);
}
