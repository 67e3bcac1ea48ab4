'use strict';

const NAMES_PROFILE =
  ':matches(Identifier[name=/^(profile|Profile|isProduction|productionConfig)$/], ' +
  'Literal[value=/^(course|production)$/])';

/**
 * Forbids code that knows the profile in which it runs. Such code is two programs in one, and a reader must understand
 * both. Only the assemblies may know the profile: they choose the policies and options that the other code gets.
 * @type {import('@typescript-eslint/utils').TSESLint.RuleModule<'profile'>}
 */
module.exports = {
  meta: {
    type: 'problem',
    docs: { description: 'only the assemblies know a profile' },
    schema: [],
    messages: {
      profile: 'Only a file named assemble-*.ts may know the profile. Take a policy or an option, and choose it there.',
    },
  },

  create: (context) => ({ [NAMES_PROFILE]: (node) => context.report({ node, messageId: 'profile' }) }),
};
