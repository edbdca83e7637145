// SPDX-License-Identifier: Apache-2.0
// The rules for the scripts of the page; tools/lint says where the two packages are.
const { configs } = require('@eslint/js');
const globals = require('globals');

module.exports = [
  configs.recommended,
  {
    languageOptions: { ecmaVersion: 2022, globals: { ...globals.browser, ...globals.worker } },
    rules: {
      eqeqeq: 'error',
      'max-len': ['error', 132],
      'no-eval': 'error',
      'no-shadow': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
      // Names of files and topics must stay text.
      'no-restricted-syntax': ['error', 'Identifier[name=/^(inner|outer|insertAdjacent)HTML$/]'],
    },
  },
];
