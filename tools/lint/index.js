'use strict';

/** The lint rules of TypeKV, as a plugin for oxlint. `.oxlintrc.json` says which files they apply to. */
module.exports = {
  meta: { name: 'typekv' },
  rules: {
    layout: require('./layout'),
    'no-literal-spread': require('./no-literal-spread'),
    'no-node-api': require('./no-node-api'),
    'no-profile': require('./no-profile'),
    'reference-shape': require('./reference-shape'),
  },
};
