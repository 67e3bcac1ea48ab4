/** The options of the commands that run the code of students. Without an option, new jobs need the sandbox. */
import type { Option } from 'commander';

import type { OptionRules } from './option-rules';
import { instructorOption } from './options';

export interface SandboxFlags {
  readonly allowNoSandbox?: boolean;
  readonly requireSandbox?: boolean;
}

export const SANDBOX_RULES: OptionRules<SandboxFlags> = {
  allowNoSandbox: ({ requireSandbox }) => requireSandbox === true && 'with --require-sandbox',
  requireSandbox: () => false,
};

export function allowNoSandboxOption(): Option {
  return instructorOption(
    '--allow-no-sandbox',
    "accept the risk of running students' code on a machine without the sandbox",
  );
}
