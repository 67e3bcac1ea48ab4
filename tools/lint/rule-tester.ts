import * as path from 'node:path';
import { type Rule, RuleTester } from 'eslint';
import { parser } from 'typescript-eslint';

import { rules } from './index';

/**
 * Tests a rule with the rule tester of ESLint. oxlint has the same interface for rules, but its own tester needs
 * Node 22. configuration.acceptance.test.ts runs the rules in oxlint.
 */
export function testRule(name: keyof typeof rules, cases: Parameters<RuleTester['run']>[2]): void {
  // The rules have the types of typescript-eslint, because those of ESLint lack the syntax of TypeScript.
  const rule = rules[name] as unknown as Rule.RuleModule;
  new RuleTester({ languageOptions: { parser, sourceType: 'module' } }).run(name, rule, cases);
}

/** The absolute path of a file in this repository; the file need not exist. */
export function inTree(file: string): string {
  return path.join(__dirname, '../..', file);
}
