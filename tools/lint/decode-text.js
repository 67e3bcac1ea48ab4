'use strict';

const READS_UTF8 =
  ':matches(CallExpression[callee.name=/^readFile(Sync)?$/], ' +
  'CallExpression[callee.property.name=/^readFile(Sync)?$/]) > Literal[value=/^utf-?8$/]';

/**
 * Forbids reading a file directly as UTF-8, because users save files in several encodings and with either kind of line
 * ending.
 * @type {import('@typescript-eslint/utils').TSESLint.RuleModule<'utf8'>}
 */
module.exports = {
  meta: {
    type: 'problem',
    docs: { description: 'text files are read with decodeText' },
    schema: [],
    messages: { utf8: 'Read text with decodeText(readFileSync(file)) of kit/decode-text.' },
  },

  create: (context) => ({ [READS_UTF8]: (node) => context.report({ node, messageId: 'utf8' }) }),
};
