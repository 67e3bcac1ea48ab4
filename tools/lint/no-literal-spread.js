'use strict';

/**
 * Forbids `...{ a, b }`, which only packs several fields onto one line. It also hides a misspelled field from the
 * compiler, which does not check a spread for unknown fields.
 * @type {import('@typescript-eslint/utils').TSESLint.RuleModule<'spread'>}
 */
module.exports = {
  meta: {
    type: 'suggestion',
    docs: { description: 'an object literal is not spread into another one' },
    schema: [],
    messages: { spread: 'Write these fields directly into the enclosing object.' },
  },

  create: (context) => ({
    'SpreadElement > ObjectExpression': (node) => context.report({ node, messageId: 'spread' }),
  }),
};
