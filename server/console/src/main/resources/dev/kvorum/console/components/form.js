import { input, label, option, select } from './elements.js';

/** @typedef {(name: string) => string} FormValues */

/**
 * @param {string} title
 * @param {import('preact').JSX.IntrinsicElements['input']} attributes
 */
export function textField(title, attributes) {
  return label('field', title, input({ required: true, autocomplete: 'off', spellcheck: false, ...attributes }));
}

/**
 * @param {string} title
 * @param {import('preact').JSX.IntrinsicElements['select']} attributes
 * @param {string[][]} choices pairs of a value and its label
 */
export function selectField(title, attributes, choices) {
  return label(
    'field',
    title,
    select(
      { required: true, ...attributes },
      choices.map(([value, text]) => option({ value }, text)),
    ),
  );
}

/**
 * @param {string} title
 * @param {boolean} checked
 * @param {(checked: boolean) => void} onChange
 */
export function checkbox(title, checked, onChange) {
  return label(
    'checkbox',
    input({ type: 'checkbox', checked, onChange: (event) => onChange(event.currentTarget.checked) }),
    title,
  );
}

/**
 * @param {(values: FormValues) => void} handle
 * @returns {import('preact').JSX.SubmitEventHandler<HTMLFormElement>}
 */
export function submitHandler(handle) {
  return (event) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    handle((name) => {
      const value = data.get(name);
      return typeof value === 'string' ? value : '';
    });
  };
}
