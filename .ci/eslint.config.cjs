// ESLint's recommended rules, for .ci/lint. The product's scripts run in a browser, and all others in Node.js.
const js = require('@eslint/js');
const globals = require('globals');

const pages = ['**/src/main/resources/**'];

module.exports = [
  // The pattern includes scripts without an extension.
  { files: ['**/?*'], rules: js.configs.recommended.rules },
  { files: pages, languageOptions: { globals: globals.browser } },
  { ignores: pages, languageOptions: { globals: globals.node } },
];
