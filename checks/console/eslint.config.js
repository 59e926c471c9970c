import js from '@eslint/js';
import globals from 'globals';

const markupSinks = '/^(dangerouslySetInnerHTML|innerHTML|outerHTML|insertAdjacentHTML|srcdoc)$/';

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      eqeqeq: ['error', 'smart'],
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-new-func': 'error',
      'no-restricted-syntax': [
        'error',
        { selector: `Identifier[name=${markupSinks}]`, message: 'Keys and values must stay text: create no markup.' },
      ],
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
];
